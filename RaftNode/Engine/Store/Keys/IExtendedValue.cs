namespace RaftNode.Store.Keys;

/// <summary>Represents a value that can have state that the Redis 7.0 RDB format can't store.</summary>
internal interface IExtendedValue : IStoredValue
{
    /// <summary>Gets a value indicating whether the value currently has state that requires a newer RDB format.</summary>
    bool IsExtended { get; }
}
