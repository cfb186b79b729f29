namespace RedisLib.Administration;

/// <summary>Specifies the current role of a node, as reported by the node.</summary>
public enum NodeRole
{
    /// <summary>The role is unknown, usually because the node didn't respond.</summary>
    Unknown,

    /// <summary>The node is a master and accepts writes.</summary>
    Master,

    /// <summary>The node replicates a master.</summary>
    Replica,

    /// <summary>The node is a sentinel that monitors a master.</summary>
    Sentinel,
}
