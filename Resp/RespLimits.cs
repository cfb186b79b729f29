namespace RedisLib.Resp;

/// <summary>
/// Defines the input limits for RESP readers, which prevent a malicious or faulty peer from exhausting memory or the stack.
/// </summary>
internal sealed record RespLimits
{
    /// <summary>Gets the default limits, which are suitable for reading replies from a Redis server.</summary>
    public static RespLimits Default { get; } = new();

    /// <summary>
    /// Gets the maximum length of a bulk string, in bytes. The default is 512 MB, the same as <c>proto-max-bulk-len</c> in Redis.
    /// </summary>
    public int MaxBulkBytes { get; init; } = 512 * 1024 * 1024;

    /// <summary>
    /// Gets the maximum length of a line (a simple string, error, number or header), in bytes. The default is 64 KB, the same as the Redis
    /// limit for inline commands.
    /// </summary>
    public int MaxLineBytes { get; init; } = 64 * 1024;

    /// <summary>
    /// Gets the maximum number of elements in an aggregate. The default is about 16 million, which exceeds any reasonable KEYS or SMEMBERS
    /// reply.
    /// </summary>
    public int MaxAggregateItems { get; init; } = 16 * 1024 * 1024;

    /// <summary>Gets the maximum total size of a top-level value, in bytes, including nested values. The default is 1 GB.</summary>
    /// <remarks><see cref="RespReader"/> checks this limit at the start of each bulk string.</remarks>
    public long MaxValueBytes { get; init; } = 1024L * 1024 * 1024;

    /// <summary>
    /// Gets the maximum nesting depth. The default is 64. Built-in replies such as COMMAND DOCS are nested only a few levels deep.
    /// </summary>
    public int MaxDepth { get; init; } = 64;

    /// <summary>
    /// Gets the word that starts the protocol error when a length in a request exceeds its limit, as in <c>invalid bulk length</c>. The
    /// default is <c>invalid</c>.
    /// </summary>
    public string ExcessName { get; init; } = "invalid";
}
