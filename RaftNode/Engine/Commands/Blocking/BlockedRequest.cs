using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands.Blocking;

/// <summary>The request of a blocked client. The request is retried when one of its keys becomes ready.</summary>
/// <param name="Command">The command definition.</param>
/// <param name="Request">A copy of the request that owns its memory.</param>
/// <param name="Type">The type of value that the request is waiting for.</param>
/// <param name="FirstKey">The index of the first key in the request.</param>
/// <param name="KeyCount">The number of keys, or 0 if the request isn't waiting on any key.</param>
/// <param name="Deadline">The deadline in Unix milliseconds, or <see cref="BlockingTimeout.Never"/>.</param>
internal sealed record BlockedRequest(Command Command, RespRequest Request, DataType Type, int FirstKey, int KeyCount, long Deadline)
{
    /// <summary>
    /// The consumer group name for XREADGROUP, followed by the minimum idle time if CLAIM was specified. Null for other commands.
    /// </summary>
    /// <remarks>A blocked consumer is unblocked with an error if its stream is deleted.</remarks>
    public string? ConsumerGroup { get; init; }

    /// <summary>Writes the reply when the timeout expires.</summary>
    public Action<RespWriter> WriteTimeoutReply { get; init; } = static reply => reply.WriteNullArray();
}
