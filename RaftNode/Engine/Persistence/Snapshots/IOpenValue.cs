using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>A large value of which a part is written.</summary>
internal interface IOpenValue
{
    /// <summary>The value, where it is an object; null for a string.</summary>
    IStoredValue? Value { get; }

    /// <summary>The section in which the end of the value is written.</summary>
    SnapshotSection Section { get; }

    /// <summary>Writes some more. Answers false when all is written.</summary>
    bool Step();

    /// <summary>Lets the value go, whether all is written or not.</summary>
    void Close();
}
