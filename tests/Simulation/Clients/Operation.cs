using System.Text;
using RedisLib.Resp;

namespace Simulation.Clients;

/// <summary>Something that a client asks for, and what came of it.</summary>
/// <param name="Client">Who.</param>
/// <param name="Keys">The part of the data that it is about, which is judged together.</param>
/// <param name="Commands">The commands; several are a transaction.</param>
internal sealed record Operation(int Client, string Keys, string[][] Commands)
{
    /// <summary>The time at which it was asked for, as the number of the event.</summary>
    public long InvokedAt { get; set; }

    /// <summary>The time at which its end was known; the greatest number while it is not.</summary>
    public long CompletedAt { get; set; } = long.MaxValue;

    /// <summary>The reply in a form that can be compared; null while it is not known.</summary>
    public string? Result { get; set; }

    /// <summary>Whether it is known that nothing came of it.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Whether it only reads.</summary>
    public bool IsRead => Commands.All(command => command[0] is "GET" or "LRANGE" or "XRANGE" or "FCALL_RO");

    public bool IsTransaction => Commands.Length > 1;

    /// <summary>Whether it can have a number: it is one write, and does not wait.</summary>
    public bool MayHaveNumber => this is { IsRead: false, IsTransaction: false, Expected: null } && Commands[0][0] != "BLPOP";

    /// <summary>The values of a transaction only count when a watched value was this.</summary>
    public string? Expected { get; init; }

    /// <summary>Its number among the client's writes, so that it can be sent again; null when it has none.</summary>
    public long? Number { get; init; }

    /// <summary>The runner that executes the commands.</summary>
    public Runner Runner { get; init; }

    /// <summary>Whether it reads a value that is changed by comparing: it watches it first.</summary>
    public bool Watches => Commands is [["GET", ['w', ..]]];

    /// <summary>The number of replies that it gets; the last one counts.</summary>
    public int Replies => Commands.Length + (IsTransaction || Expected is not null ? 2 : 0) + (Watches ? 1 : 0);

    /// <summary>Returns the bytes that are sent.</summary>
    public byte[] ToBytes()
    {
        var bytes = new List<byte>();
        string[][] requests = [.. Commands.Select(command => Programs.RequestOf(command, Runner, IsRead))];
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

    /// <summary>A request as it is sent.</summary>
    public static byte[] Request(params string[] command)
    {
        var text = new StringBuilder($"*{command.Length}\r\n");
        foreach (var word in command)
        {
            text.Append($"${word.Length}\r\n{word}\r\n");
        }

        return Encoding.ASCII.GetBytes(text.ToString());
    }

    /// <summary>A reply in the form that models answer.</summary>
    public static string TextOf(RespValue reply) => reply.Type switch
    {
        RespType.Null => "_",
        RespType.Integer => $":{reply.AsInt64()}",
        RespType.SimpleString => $"+{reply.AsString()}",
        RespType.Map => $"{reply}",
        RespType.Array or RespType.Push => $"[{string.Join(' ', reply.AsArray().Select(TextOf))}]",
        RespType.Error or RespType.BulkError => $"-{reply.AsString()}",
        _ => $"${reply.AsString()}",
    };

    public override string ToString() =>
        $"{InvokedAt}-{(CompletedAt == long.MaxValue ? "?" : CompletedAt)} client {Client}: {string.Join("; ", Commands.Select(command => string.Join(' ', command)))}{(Expected is null ? "" : $" if {Expected}")}{(Runner == Runner.Client ? "" : $" by a {Runner}")} -> {(HasFailed ? "failed" : Result ?? "unknown")}";
}
