namespace RaftNode.Commands;

/// <summary>
/// The use that a command makes of a key, in the words of COMMAND. https://redis.io/docs/latest/develop/reference/key-specs/#flags
/// </summary>
[Flags]
internal enum KeyUse
{
    /// <summary>The use that the flags of the command suggest: it reads and gives the value away, or it changes the value.</summary>
    Usual = 0,

    /// <summary>Reads the value or something about it.</summary>
    ReadOnly = 1 << 0,

    /// <summary>Changes the value depending on its content.</summary>
    ReadWrite = 1 << 1,

    /// <summary>Replaces the value without reading it.</summary>
    Overwrite = 1 << 2,

    /// <summary>Removes the key, whatever it holds.</summary>
    Remove = 1 << 3,

    /// <summary>Gives data of the value away: to the client or to another key.</summary>
    Access = 1 << 4,

    /// <summary>Changes data of the value.</summary>
    Update = 1 << 5,

    /// <summary>Adds data and changes none.</summary>
    Insert = 1 << 6,

    /// <summary>Takes data away.</summary>
    Delete = 1 << 7,

    /// <summary>The channel of a shard, which is routed like a key.</summary>
    NotKey = 1 << 8,

    /// <summary>Some keys may be missed.</summary>
    Incomplete = 1 << 9,

    /// <summary>Depends on the arguments.</summary>
    VariableFlags = 1 << 10,
}
