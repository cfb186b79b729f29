namespace RaftNode.Commands;

/// <summary>
/// The key specification flags, which describe how a command uses a key. See
/// https://redis.io/docs/latest/develop/reference/key-specs/#flags
/// </summary>
[Flags]
internal enum KeyUse
{
    /// <summary>Use the default flags: read-write and update for write commands, or read-only and access for other commands.</summary>
    Default = 0,

    /// <summary>The command reads the value or its metadata.</summary>
    ReadOnly = 1 << 0,

    /// <summary>The command reads and modifies the value.</summary>
    ReadWrite = 1 << 1,

    /// <summary>The command overwrites the value without reading it.</summary>
    Overwrite = 1 << 2,

    /// <summary>The command deletes the key regardless of its value.</summary>
    Remove = 1 << 3,

    /// <summary>The command returns data from the value to the client or copies it to another key.</summary>
    Access = 1 << 4,

    /// <summary>The command updates existing data in the value.</summary>
    Update = 1 << 5,

    /// <summary>The command adds data to the value without changing existing data.</summary>
    Insert = 1 << 6,

    /// <summary>The command deletes data from the value.</summary>
    Delete = 1 << 7,

    /// <summary>The argument is not a key. It is a shard channel, which is routed like a key.</summary>
    NotKey = 1 << 8,

    /// <summary>The specification may not cover all keys in the request.</summary>
    Incomplete = 1 << 9,

    /// <summary>The access flags depend on the other arguments.</summary>
    VariableFlags = 1 << 10,
}
