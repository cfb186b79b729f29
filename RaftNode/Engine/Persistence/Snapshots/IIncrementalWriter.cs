using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Writes a large value to a snapshot incrementally, over multiple steps.</summary>
internal interface IIncrementalWriter
{
    /// <summary>Gets the value being written, or <see langword="null"/> if the value is a string.</summary>
    IStoredValue? Value { get; }

    /// <summary>Gets the snapshot section that receives the last part of the value.</summary>
    SnapshotSection Section { get; }

    /// <summary>Writes the next part of the value. Returns <see langword="false"/> when the entire value has been written.</summary>
    bool Step();

    /// <summary>Releases the value, even if it has not been completely written.</summary>
    void Close();
}
