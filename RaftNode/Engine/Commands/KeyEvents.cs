namespace RaftNode.Commands;

/// <summary>
/// The classes of keyspace notifications. Each class corresponds to a letter in the <c>notify-keyspace-events</c> setting.
/// </summary>
[Flags]
internal enum KeyEvents
{
    None = 0,

    /// <summary>Keyspace events (<c>K</c>), which are published to <c>__keyspace@0__:key</c>.</summary>
    Keyspace = 1 << 0,

    /// <summary>Keyevent events (<c>E</c>), which are published to <c>__keyevent@0__:event</c>.</summary>
    Keyevent = 1 << 1,

    /// <summary>Events from generic commands such as DEL and EXPIRE (<c>g</c>).</summary>
    Generic = 1 << 2,

    /// <summary>Events from string commands (<c>$</c>).</summary>
    String = 1 << 3,

    /// <summary>Events from list commands (<c>l</c>).</summary>
    List = 1 << 4,

    /// <summary>Events from set commands (<c>s</c>).</summary>
    Set = 1 << 5,

    /// <summary>Events from hash commands (<c>h</c>).</summary>
    Hash = 1 << 6,

    /// <summary>Events from sorted set commands (<c>z</c>).</summary>
    SortedSet = 1 << 7,

    /// <summary>Key expiration events (<c>x</c>).</summary>
    Expired = 1 << 8,

    /// <summary>Key eviction events (<c>e</c>).</summary>
    Evicted = 1 << 9,

    /// <summary>Events from stream commands (<c>t</c>).</summary>
    Stream = 1 << 10,

    /// <summary>Module events (<c>d</c>). This class is included in <c>A</c>, but this server never publishes it.</summary>
    Module = 1 << 11,

    /// <summary>Key miss events (<c>m</c>), raised when a key that doesn't exist is read. Not included in <c>A</c>.</summary>
    Miss = 1 << 12,

    /// <summary>New key events (<c>n</c>). Not included in <c>A</c>.</summary>
    New = 1 << 13,

    /// <summary>The <c>A</c> alias, which enables all event classes except key miss and new key events.</summary>
    All = Generic | String | List | Set | Hash | SortedSet | Expired | Evicted | Stream | Module,
}
