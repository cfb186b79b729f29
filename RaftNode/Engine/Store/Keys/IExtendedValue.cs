namespace RaftNode.Store.Keys;

/// <summary>A value that can have state that the file format of Redis 7.0 can't store.</summary>
internal interface IExtendedValue : IStoredValue
{
    /// <summary>Whether the value has such state now.</summary>
    bool IsExtended { get; }
}
