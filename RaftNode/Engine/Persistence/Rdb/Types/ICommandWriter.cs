namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Receives serialized commands, one argument at a time.</summary>
internal interface ICommandWriter
{
    /// <summary>
    /// The default maximum number of elements per command, matching AOF_REWRITE_ITEMS_PER_CMD in Redis. Commands execute atomically, so
    /// each one should be short.
    /// </summary>
    const int DefaultMaxElements = 64;

    /// <summary>Gets the maximum number of collection elements to write in a single command.</summary>
    int MaxElementsPerCommand => DefaultMaxElements;

    /// <summary>Begins a command with the specified number of arguments, including the command name.</summary>
    void Begin(int count);

    void Write(ReadOnlySpan<byte> text);

    void Write(long number);
}
