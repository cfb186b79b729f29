namespace RedisLib.Resp;

/// <summary>The exception that is thrown when a peer sends invalid RESP or exceeds a limit. The stream can't be read any further.</summary>
/// <param name="problem">A description of the error, without the offset.</param>
/// <param name="offset">The byte offset in the stream of the invalid value or aggregate element.</param>
public sealed class RespProtocolException(string problem, long offset) : Exception($"{problem} (at byte {offset} of the stream)")
{
    /// <summary>Gets the description of the error, without the offset.</summary>
    public string Problem { get; } = problem;

    /// <summary>Gets the byte offset in the stream at which the error occurred.</summary>
    public long Offset { get; } = offset;
}
