using System.Text;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Exchange;

/// <summary>Generates numbered libraries of functions that don't modify data.</summary>
internal static class SampleFunctions
{
    /// <summary>Loads a range of numbered libraries, replacing any existing libraries with the same names.</summary>
    public static void Load(TestConnection connection, int first, int count)
    {
        for (var number = first; number < first + count; number++)
        {
            var reply = connection.Execute(
                ["FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), "REPLACE"u8.ToArray(), Encoding.Latin1.GetBytes(GetCode(number))]);
            Assert.Equal(GetName(number), reply.ToString());
        }
    }

    /// <summary>
    /// Returns the name of a numbered library. Each pair of consecutive numbers shares a name, so the second library replaces the first.
    /// </summary>
    public static string GetName(int number) => $"library{number / 2}";

    /// <summary>Returns a text description of all libraries, including their code and the result of calling each function.</summary>
    public static string Describe(TestConnection connection)
    {
        var libraries = connection.Execute("FUNCTION LIST WITHCODE").AsArray();
        var functions = libraries.SelectMany(static library => library.AsArray()[5].AsArray())
            .Select(static function => function.AsArray()[1].AsString());
        var results = functions.Select(name => $"{name} answers {Text(connection.Execute($"FCALL {name} 1 key argument"))}");
        return string.Join('\n', libraries.Select(Text).Concat(results).Order(StringComparer.Ordinal));
    }

    private static string GetCode(int number) => $"#!lua name={GetName(number)}\n" + (number % 5) switch
    {
        0 => $"redis.register_function('plain{number}', function(keys, args) return {{keys[1], args[1], {number}}} end)",
        1 => $"""
            local function twice(text) return text .. text end
            redis.register_function('first{number}', function(keys) return twice(keys[1]) end)
            redis.register_function('second{number}', function(keys, args) return twice(args[1]) end)
            """,
        2 => $"redis.register_function{{function_name='flagged{number}', description='all that it gets', "
            + "flags={'no-writes', 'allow-stale', 'allow-oom'},\n"
            + "  callback=function(keys) return redis.call('exists', keys[1]) end}",
        3 => $"redis.register_function('bytes{number}', function() return '\u00ff\u0080\u00e9\t' end)",
        _ => $"--{new string('-', 5000)}\nredis.register_function('long{number}', function() return {number} end)",
    };

    /// <summary>
    /// Formats a reply as text. Lists of libraries and functions are sorted because the server returns them in no particular order.
    /// </summary>
    private static string Text(RespValue value) => value switch
    {
        { IsAggregate: true } when value.AsArray().All(static element => element.IsAggregate) =>
            $"[{string.Join(' ', value.AsArray().Select(Text).Order(StringComparer.Ordinal))}]",
        { IsAggregate: true } => $"[{string.Join(' ', value.AsArray().Select(Text))}]",
        { Type: RespType.BulkString } => Encoding.Latin1.GetString(value.AsBytes()),
        _ => value.ToString()!,
    };
}
