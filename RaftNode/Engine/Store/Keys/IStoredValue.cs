namespace RaftNode.Store.Keys;

/// <summary>A value of a key that is too large for one block.</summary>
internal interface IStoredValue : IStoredObject
{
    /// <summary>The same value in memory of its own.</summary>
    IStoredValue Copy();
}
