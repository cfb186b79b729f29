using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Slowlog;

/// <summary>A command that took long.</summary>
/// <param name="Id">Never used twice.</param>
/// <param name="Seconds">The time at which it ran, in seconds of Unix time.</param>
/// <param name="Microseconds">The time that it took.</param>
/// <param name="Arguments">The request, shortened.</param>
/// <param name="Address">The client's address.</param>
/// <param name="Client">The client's name, or empty.</param>
internal sealed record SlowCommand(
    long Id, long Seconds, long Microseconds, IReadOnlyList<byte[]> Arguments, string Address, string Client);

/// <summary>The commands that took long, the last of them first. https://redis.io/docs/latest/commands/slowlog-get/</summary>
internal sealed class SlowCommands
{
    /// <summary>The most strings of a request that are kept, and the most bytes of each: so much says what it was.</summary>
    private const int MaxArguments = 32;
    private const int MaxArgumentBytes = 128;

    private readonly LinkedList<SlowCommand> _commands = new();
    private long _lastId = -1;
    private long _maxCount = 128;

    /// <summary>The most commands that are kept.</summary>
    public long MaxCount
    {
        get => _maxCount;
        set
        {
            _maxCount = value;
            Trim();
        }
    }

    public IReadOnlyCollection<SlowCommand> All => _commands;

    /// <summary>Keeps a command that has just ended.</summary>
    public void Add(CommandContext context, long nanoseconds)
    {
        var session = (Session)context.Client;
        _commands.AddFirst(new SlowCommand(
            ++_lastId, context.Now / 1000, nanoseconds / 1000, Shortened(context.Request, context.Hidden), session.Socket.RemoteAddress,
            session.Name));
        Trim();
    }

    public void Clear() => _commands.Clear();

    private static List<byte[]> Shortened(in RespRequest request, IReadOnlyList<int> hidden)
    {
        hidden = SecretArguments.Of(request, hidden);
        var shown = Math.Min(request.Count, MaxArguments);
        var arguments = new List<byte[]>(shown);
        for (var i = 0; i < shown; i++)
        {
            arguments.Add(i == MaxArguments - 1 && request.Count > MaxArguments
                ? Encoding.ASCII.GetBytes($"... ({request.Count - MaxArguments + 1} more arguments)")
                : hidden.Contains(i) ? "(redacted)"u8.ToArray() : Shortened(request[i]));
        }

        return arguments;
    }

    private static byte[] Shortened(ReadOnlySpan<byte> argument) => argument.Length <= MaxArgumentBytes
        ? argument.ToArray()
        : [.. argument[..MaxArgumentBytes], .. Encoding.ASCII.GetBytes($"... ({argument.Length - MaxArgumentBytes} more bytes)")];

    private void Trim()
    {
        while (_commands.Count > _maxCount)
        {
            _commands.RemoveLast();
        }
    }
}
