using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Describes a call to a client library.</summary>
/// <param name="Actor">The caller, or null if it isn't an actor.</param>
/// <param name="Site">The line of code, or null if it wasn't recorded.</param>
/// <param name="Multiplexer">The multiplexer, or null if it's unknown or the library is RedisLib.</param>
internal sealed record Call(Actor? Actor, string? Site, ConnectionMultiplexer? Multiplexer = null);

/// <summary>Represents a command that a client has sent, and that the server hasn't received yet.</summary>
internal sealed class Request
{
    /// <summary>The number of bytes of each argument that are compared to recognize a repeated command.</summary>
    private const int MaxComparedBytes = 1024;

    /// <summary>The number of characters that a trace shows of a script or its hash.</summary>
    private const int MaxScriptLength = 12;

    private readonly Key[] _keys;

    public Request(in RespRequest request, Command? command)
    {
        Arguments = new byte[request.Count][];
        for (var i = 0; i < Arguments.Length; i++)
        {
            Arguments[i] = request[i].ToArray();
        }

        (Command, _keys) = (command, FootprintRecorder.GetKeys(command, request, database: 0));
        Name = command?.Name.Split('|')[0].ToUpperInvariant() ?? string.Empty;
    }

    public byte[][] Arguments { get; }

    public Command? Command { get; }

    /// <summary>Gets the uppercase name of the command, or an empty string if the server doesn't know it.</summary>
    public string Name { get; }

    /// <summary>Gets the commands that an <c>EXEC</c> runs.</summary>
    public IReadOnlyList<Request> Queued { get; set; } = [];

    /// <summary>Gets or sets the call that sent the command, or null if the command isn't a step.</summary>
    public Call? Call { get; set; }

    /// <summary>Gets or sets the database that was selected when the command was parked, or null if it hasn't been parked.</summary>
    public int? Database { get; set; }

    /// <summary>
    /// Gets a value indicating whether the command works with the app's data, as opposed to the connection or the server.
    /// </summary>
    public bool UsesData => Name is "EXEC" or "WATCH" or "EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO"
        || (Command is { UsesData: true } && Command.Group != CommandGroup.Scripting
            && !(Arguments is [_, var key, ..] && key.AsSpan().StartsWith("__Booksleeve_"u8)));

    public bool IsSubscription => Name is "SUBSCRIBE" or "PSUBSCRIBE" or "SSUBSCRIBE";

    /// <summary>Gets a value indicating whether a replica would reject the command.</summary>
    public bool MayWrite => Command is { IsWrite: true } || Name is "EVAL" or "EVALSHA" or "FCALL" || Queued.Any(one => one.MayWrite);

    public bool MayReadTime =>
        Command?.Group == CommandGroup.Scripting || Command?.Group == CommandGroup.Stream || Queued.Any(one => one.MayReadTime);

    public bool MayPublish => Name is "PUBLISH" or "SPUBLISH" || Queued.Any(one => one.MayPublish);

    /// <summary>
    /// Gets a string that identifies repeated attempts of the same command. IDs and timestamps in the values of a write are masked.
    /// </summary>
    public string Signature => field ??= string.Join(' ', Queued.Prepend(this).SelectMany(request => request.Arguments)
        .Select(argument => Encoding.Latin1.GetString(argument, 0, Math.Min(argument.Length, MaxComparedBytes)))
        .Select(argument => MayWrite ? Text.Mask(argument) : argument).Concat(GetKeys(database: 0).Select(key => key.Name)));

    public IEnumerable<Key> GetKeys(int database) => database == 0 && _keys.Length == 1
        ? _keys
        : Queued.Prepend(this).SelectMany(request => request._keys).Select(key => key with { Database = database }).Distinct();

    /// <summary>Returns the start of the command, for a trace.</summary>
    public override string ToString() => Name == "EXEC"
        ? $"MULTI {string.Join("; ", Queued)}"
        : string.Join(' ', Arguments.Select((argument, i) => Text.Shorten(
            Encoding.UTF8.GetString(argument), i == 1 && Command?.Group == CommandGroup.Scripting ? MaxScriptLength : Text.MaxLength)));
}
