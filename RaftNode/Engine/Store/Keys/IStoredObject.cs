namespace RaftNode.Store.Keys;

/// <summary>An object of the store that is too large for one block.</summary>
internal interface IStoredObject
{
    /// <summary>The number of samples that gives a rough size within some microseconds.</summary>
    const int FewSamples = 64;

    /// <summary>The number of pieces of memory: many are given back by another thread.</summary>
    int Pieces { get; }

    /// <summary>The object's memory in bytes, estimated from samples.</summary>
    long BytesTaken(long samples);

    /// <summary>Gives its memory back. It is not to be used any more; any thread may do this.</summary>
    void Free();
}
