using System.Text;
using RedisLib.Resp;

namespace Simulation.Clients;

/// <summary>Represents a client operation and its outcome.</summary>
/// <param name="Client">The ID of the client.</param>
/// <param name="Keys">The key group that the operation accesses. Each key group is checked separately.</param>
/// <param name="Commands">The commands to execute. Multiple commands run as a transaction.</param>
internal sealed record Operation(int Client, string Keys, string[][] Commands)
{
    /// <summary>Gets or sets the logical time (event sequence number) at which the operation was invoked.</summary>
    public long InvokedAt { get; set; }

    /// <summary>
    /// Gets or sets the logical time at which the operation completed, or <see cref="long.MaxValue"/> if it hasn't completed.
    /// </summary>
    public long CompletedAt { get; set; } = long.MaxValue;

    /// <summary>Gets or sets the reply in normalized text form, or <see langword="null"/> if no reply was received.</summary>
    public string? Result { get; set; }

    /// <summary>Gets or sets a value indicating whether the operation is known to have had no effect.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Gets a value indicating whether the operation is read-only.</summary>
    public bool IsRead => Commands.All(command => command[0] is "GET" or "LRANGE" or "XRANGE" or "FCALL_RO");

    public bool IsTransaction => Commands.Length > 1;

    /// <summary>
    /// Gets a value indicating whether the operation can be sent with <c>RAFT.ONCE</c>, which requires a single non-blocking write.
    /// </summary>
    public bool CanDeduplicate => this is { IsRead: false, IsTransaction: false, Expected: null } && Commands[0][0] != "BLPOP";

    /// <summary>
    /// Gets the value that the watched key must have for a compare-and-set to succeed, or <see langword="null"/> for other operations.
    /// </summary>
    public string? Expected { get; init; }

    /// <summary>
    /// Gets the per-client sequence number that makes the write safe to retry, or <see langword="null"/> if the write isn't deduplicated.
    /// </summary>
    public long? Number { get; init; }

    /// <summary>Gets a value that specifies how the commands are executed.</summary>
    public Runner Runner { get; init; }

    /// <summary>
    /// Gets a value indicating whether the operation is the read step of a compare-and-set, which sends <c>WATCH</c> before <c>GET</c>.
    /// </summary>
    public bool Watches => Commands is [["GET", ['w', ..]]];

    /// <summary>Gets the number of replies to expect. The last reply is the operation's result.</summary>
    public int Replies => Commands.Length + (IsTransaction || Expected is not null ? 2 : 0) + (Watches ? 1 : 0);

    /// <summary>Encodes the operation as one or more RESP requests.</summary>
    public byte[] ToBytes()
    {
        var bytes = new List<byte>();
        string[][] requests = [.. Commands.Select(command => LuaWrappers.BuildRequest(command, Runner, IsRead))];
        IEnumerable<string[]> all = IsTransaction || Expected is not null ? [["MULTI"], .. requests, ["EXEC"]]
            : Watches ? [["WATCH", Commands[0][1]], .. requests]
            : Number is { } number ? [["RAFT.ONCE", $"{Client}", $"{number}", $"{number - 1}", .. requests[0]]]
            : requests;
        foreach (var command in all)
        {
            bytes.AddRange(Request(command));
        }

        return [.. bytes];
    }

    /// <summary>Encodes a command as a RESP request.</summary>
    public static byte[] Request(params string[] command)
    {
        var text = new StringBuilder($"*{command.Length}\r\n");
        foreach (var word in command)
        {
            text.Append($"${word.Length}\r\n{word}\r\n");
        }

        return Encoding.ASCII.GetBytes(text.ToString());
    }

    /// <summary>Converts a reply to the normalized text form that the command models return.</summary>
    public static string FormatReply(RespValue reply) => reply.Type switch
    {
        RespType.Null => "_",
        RespType.Integer => $":{reply.AsInt64()}",
        RespType.SimpleString => $"+{reply.AsString()}",
        RespType.Map => $"{reply}",
        RespType.Array or RespType.Push => $"[{string.Join(' ', reply.AsArray().Select(FormatReply))}]",
        RespType.Error or RespType.BulkError => $"-{reply.AsString()}",
        _ => $"${reply.AsString()}",
    };

    public override string ToString() =>
        $"{InvokedAt}-{(CompletedAt == long.MaxValue ? "?" : CompletedAt)} client {Client}: "
        + $"{string.Join("; ", Commands.Select(command => string.Join(' ', command)))}"
        + $"{(Expected is null ? "" : $" if {Expected}")}{(Runner == Runner.Client ? "" : $" by a {Runner}")} "
        + $"-> {(HasFailed ? "failed" : Result ?? "unknown")}";
}
