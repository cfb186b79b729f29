namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Takes requests, string by string.</summary>
internal interface IRequestTarget
{
    /// <summary>Redis's AOF_REWRITE_ITEMS_PER_CMD: a request is executed as a whole, and should not take long.</summary>
    const int UsualElements = 64;

    /// <summary>The most elements of a collection in one request.</summary>
    int ElementsOfRequest => UsualElements;

    /// <summary>Begins a request of so many strings, the name of the command included.</summary>
    void Begin(int count);

    void Write(ReadOnlySpan<byte> text);

    void Write(long number);
}
