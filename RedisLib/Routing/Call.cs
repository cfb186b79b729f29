using System.Runtime.CompilerServices;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class Call(RedisCommand command, int slot, Access access, Deadline deadline)
{
    /// <summary>The command; of a transaction its last one, which has the reply to all.</summary>
    public RedisCommand Command { get; } = command;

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
