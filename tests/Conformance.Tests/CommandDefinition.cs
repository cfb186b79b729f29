using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>
/// The <c>COMMAND INFO</c> and <c>COMMAND DOCS</c> output for a command or subcommand, normalized to text for comparison.
/// </summary>
internal sealed record CommandDefinition(string Name, string Info, string Arguments)
{
    private static readonly string[] Fields = ["arity", "flags", "first", "last", "step", "categories", "tips", "keys"];

    public static async Task<Dictionary<string, CommandDefinition>> ReadAsync(RedisEndpoint endpoint)
    {
        var arguments = new Dictionary<string, string>();
        Add(await QueryAsync(endpoint, "COMMAND DOCS"));
        return (await QueryAsync(endpoint, "COMMAND")).AsArray()
            .SelectMany(entry => entry.AsArray()[9].AsArray().Prepend(entry))
            .Select(entry => entry.AsArray())
            .Select(entry => new CommandDefinition(
                entry[0].AsString(),
                string.Join("; ", Fields.Select((field, index) => $"{field} {Text(entry[index + 1])}")),
                arguments[entry[0].AsString()]))
            .ToDictionary(definition => definition.Name);

        void Add(RespValue commands)
        {
            foreach (var (name, documentation) in commands.AsMap())
            {
                var fields = documentation.AsMap();
                arguments[name] = fields.TryGetValue("arguments", out var list) ? Sequence(list) : "";
                if (fields.TryGetValue("subcommands", out var subcommands))
                {
                    Add(subcommands);
                }
            }
        }
    }

    /// <summary>Returns the definitions that were recorded from a newer server.</summary>
    public static async Task<Dictionary<string, CommandDefinition>> RecordedAsync(NewerServer server)
    {
        var file = server.Variable.ToLowerInvariant();
        var path = CaseFolder.GetPath("Definitions", file);
        if (CaseFolder.IsRecording(file))
        {
            await using var process = await server.StartAsync();
            var definitions = (await ReadAsync(process.Endpoint)).Values.OrderBy(one => one.Name, StringComparer.Ordinal);
            await File.WriteAllLinesAsync(path, definitions.Select(one => $"{one.Name}\t{one.Info}\t{one.Arguments}".TrimEnd('\t')));
        }

        return File.ReadLines(path)
            .Select(line => line.Split('\t'))
            .ToDictionary(parts => parts[0], parts => new CommandDefinition(parts[0], parts[1], parts.ElementAtOrDefault(2) ?? ""));
    }

    /// <summary>
    /// Formats a command's arguments using the fields that redis-cli needs for its hints. The names of <c>oneof</c> and <c>block</c>
    /// arguments are omitted.
    /// </summary>
    private static string Sequence(RespValue arguments) => string.Join(' ', arguments.AsArray().Select(one => Argument(one, "", [])));

    private static string Argument(RespValue argument, string outerToken, IEnumerable<string> outerFlags)
    {
        var fields = argument.AsMap();
        var type = fields["type"].AsString();
        var token = fields.TryGetValue("token", out var word) ? $"{outerToken}:{word.AsString()}".TrimStart(':') : outerToken;
        var flags = outerFlags.Union(fields.TryGetValue("flags", out var words) ? words.AsArray().Select(one => one.AsString()) : []);
        fields.TryGetValue("arguments", out var parts);
        if (type == "block" && parts.AsArray() is [var only])
        {
            // A block with one argument is equivalent to that argument.
            return Argument(only, token, flags);
        }

        var label = fields.TryGetValue("display_text", out var display) ? display : fields["name"];
        var name = type == "pure-token" ? "" : label.AsString().Replace(' ', '-').Replace(':', '-');
        return $"{token}:{type}:{(parts.IsNull ? name : $"({Sequence(parts)})")}<{string.Join(',', flags.Order(StringComparer.Ordinal))}>";
    }

    private static async Task<RespValue> QueryAsync(RedisEndpoint endpoint, string command)
    {
        await using var connection = await RawConnection.OpenAsync(endpoint, RespVersion.Resp3);
        ReadOnlySpan<byte> reply = await connection.ExecuteAsync(System.Text.Encoding.ASCII.GetBytes(command + "\r\n"));
        return new RespReader().TryRead(ref reply, out var value) ? value : throw new FormatException($"{command}: incomplete reply.");
    }

    /// <summary>Formats a RESP value on one line, sorting sets and omitting the notes in key specifications.</summary>
    private static string Text(RespValue value) => value.Type switch
    {
        RespType.Set => $"{{{string.Join(", ", value.AsArray().Select(Text).Order(StringComparer.Ordinal))}}}",
        RespType.Map => string.Join(' ', value.AsMap().Where(one => one.Key is not "notes").Select(one => $"{one.Key}={Text(one.Value)}")),
        RespType.Array => $"[{string.Join(", ", value.AsArray().Select(Text))}]",
        RespType.Integer => value.AsInt64().ToString(),
        _ => value.AsString(),
    };
}
