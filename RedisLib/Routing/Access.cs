namespace RedisLib.Routing;

/// <summary>The kind of a call, which decides which nodes may serve it and whether it may be sent twice.</summary>
internal enum Access
{
    /// <summary>Reads where <see cref="RedisOptions.ReadFrom"/> says; may be sent again.</summary>
    Read,

    /// <summary>Reads from any node that may serve it, evenly; may be sent again.</summary>
    ReadAnywhere,

    /// <summary>Reads from the master, or from a replica while no master answers; may be sent again.</summary>
    ReadLatest,

    /// <summary>Goes to the master, and is not sent again once it may have been applied.</summary>
    Write,

    /// <summary>
    /// Goes to the master, and may be sent again: the servers know by its number whether they have applied it, or its sender says that
    /// twice does the same as once.
    /// </summary>
    RepeatableWrite,
}
