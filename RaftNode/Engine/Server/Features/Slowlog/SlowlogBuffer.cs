using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Slowlog;

/// <summary>Represents an entry in the slow log.</summary>
/// <param name="Id">The unique ID of the entry.</param>
/// <param name="Seconds">The time at which the command ran, in Unix seconds.</param>
/// <param name="Microseconds">The execution time, in microseconds.</param>
/// <param name="Arguments">The command and its arguments, truncated if they are long.</param>
/// <param name="Address">The client's address.</param>
/// <param name="Client">The client's name, or an empty string if it has none.</param>
internal sealed record SlowlogEntry(
    long Id, long Seconds, long Microseconds, IReadOnlyList<byte[]> Arguments, string Address, string Client);

/// <summary>Stores the slow log entries, newest first. See https://redis.io/docs/latest/commands/slowlog-get/</summary>
internal sealed class SlowlogBuffer
{
    /// <summary>The maximum number of arguments stored in a slow log entry, which is enough to identify the command.</summary>
    private const int MaxArguments = 32;
    private const int MaxArgumentBytes = 128;

    private readonly LinkedList<SlowlogEntry> _entries = new();
    private long _lastId = -1;
    private long _maxCount = 128;

    /// <summary>Gets or sets the maximum number of entries in the slow log (<c>slowlog-max-len</c>).</summary>
    public long MaxCount
    {
        get => _maxCount;
        set
        {
            _maxCount = value;
            Trim();
        }
    }

    public IReadOnlyCollection<SlowlogEntry> All => _entries;

    /// <summary>Adds a slow log entry for a command that has just completed.</summary>
    public void Add(CommandContext context, long nanoseconds)
    {
        var session = (Session)context.Client;
        _entries.AddFirst(new SlowlogEntry(
            ++_lastId, context.Now / 1000, nanoseconds / 1000, Truncate(context.Request, context.RedactedArguments),
            session.Socket.RemoteAddress,
            session.Name));
        Trim();
    }

    public void Clear() => _entries.Clear();

    private static List<byte[]> Truncate(in RespRequest request, IReadOnlyList<int> redacted)
    {
        redacted = SecretArguments.Find(request, redacted);
        var shown = Math.Min(request.Count, MaxArguments);
        var arguments = new List<byte[]>(shown);
        for (var i = 0; i < shown; i++)
        {
            arguments.Add(i == MaxArguments - 1 && request.Count > MaxArguments
                ? Encoding.ASCII.GetBytes($"... ({request.Count - MaxArguments + 1} more arguments)")
                : redacted.Contains(i) ? "(redacted)"u8.ToArray() : Truncate(request[i]));
        }

        return arguments;
    }

    private static byte[] Truncate(ReadOnlySpan<byte> argument) => argument.Length <= MaxArgumentBytes
        ? argument.ToArray()
        : [.. argument[..MaxArgumentBytes], .. Encoding.ASCII.GetBytes($"... ({argument.Length - MaxArgumentBytes} more bytes)")];

    private void Trim()
    {
        while (_entries.Count > _maxCount)
        {
            _entries.RemoveLast();
        }
    }
}
