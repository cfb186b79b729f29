namespace RaftNode.Store.Keys;

/// <summary>Represents a key's value that is too large to be stored in a single memory block.</summary>
internal interface IStoredValue : IStoredObject
{
    /// <summary>Creates a deep copy of the value.</summary>
    IStoredValue Copy();
}
