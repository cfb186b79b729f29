using System.Runtime.CompilerServices;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class Call(RedisCommand command, int slot, Access access, Deadline deadline)
{
    private readonly RedisCommand _command = command;

    /// <summary>The command; of a transaction its last one, which has the reply to all.</summary>
    public RedisCommand Command => _command;

    public Transaction? Transaction { get; init; }

    public int Slot { get; } = slot;

    public Access Access { get; } = access;

    public Deadline Deadline { get; } = deadline;

    public IReadOnlyList<NodeConnection> Avoided { get; private set; } = [];

    public bool IsWrite => Access is Access.Write or Access.RepeatableWrite;

    /// <summary>Whether it was sent as a write, and its outcome is not known.</summary>
    public bool IsOutcomeUnknown { get; set; }

    public bool HasWaited { get; set; }

    public int Redirections { get; set; }

    public Redirection? Redirection { get; set; }

    public RedisException? LastFailure { get; set; }

    /// <summary>Whether it is a SET without options, whose outcome shows in its key.</summary>
    public bool IsPlainSet { get; init; }

    /// <summary>The commands that may change keys, without the frame of a transaction.</summary>
    public ReadOnlySpan<RedisCommand> Writes => Transaction is not null ? Transaction.Commands.AsSpan(1..^1)
        : IsWrite ? new ReadOnlySpan<RedisCommand>(in _command)
        : [];

    /// <summary>The key of a read whose reply a near cache may store; otherwise null.</summary>
    public string? CachedKey { get; init; }

    /// <summary>The fields of that read; none for a string.</summary>
    public ReadOnlyMemory<string> CachedFields { get; init; }

    /// <summary>Whether the last attempt went through the near cache.</summary>
    public bool IsFill { get; set; }

    /// <summary>Makes the place of a write in the order of its first key; null for a read, and without a key.</summary>
    public WriteOrder.Place? NewPlace()
    {
        var keys = IsWrite ? CommandKeys.Of(Transaction?.Commands[1] ?? Command) : default;
        return keys.MoveNext() ? new(KeyHash.Of(keys.Current)) : null;
    }

    public void Avoid(NodeConnection node) => Avoided = [.. Avoided, node];

    public void ClearAvoided() => Avoided = [];

    public ValueTask<RespValue> SendToAsync(NodeConnection node, bool isAsking, CancellationToken cancellationToken) =>
        Transaction is null && !isAsking ? node.SendAsync(Command, cancellationToken) : SendSeveralAsync(node, isAsking, cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<RespValue> SendSeveralAsync(NodeConnection node, bool isAsking, CancellationToken cancellationToken)
    {
        var commands = Transaction?.Commands ?? [Command];
        var replies = await node.SendBatchAsync(isAsking ? [Routing.Redirection.Asking, .. commands] : commands, cancellationToken)
            .ConfigureAwait(false);
        return Transaction is null ? replies[^1] : Transaction.ReplyOf(isAsking ? [.. replies.Skip(1)] : replies);
    }
}
