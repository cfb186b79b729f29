using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands.Blocking;

/// <summary>A request that found nothing. It is kept, and executed again when one of its keys may serve it.</summary>
/// <param name="Command">The row of the table.</param>
/// <param name="Request">In memory of its own.</param>
/// <param name="Type">The type of value that a key has to hold to serve the request.</param>
/// <param name="FirstKey">The position of the first key in the request.</param>
/// <param name="KeyCount">The number of keys; 0 when the request waits for time alone.</param>
/// <param name="Deadline">The end of the wait, in milliseconds of Unix time, or <see cref="BlockingTimeout.Never"/>.</param>
internal sealed record BlockedRequest(Command Command, RespRequest Request, DataType Type, int FirstKey, int KeyCount, long Deadline)
{
    /// <summary>The consumer group of XREADGROUP, else null. A consumer is also served, with an error, when its stream is gone.</summary>
    public string? ConsumerGroup { get; init; }

    /// <summary>Answers a client that has waited long enough.</summary>
    public Action<RespWriter> AnswerTimeout { get; init; } = static reply => reply.WriteNullArray();
}
