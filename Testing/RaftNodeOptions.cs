namespace RedisTopologies.Testing;

/// <summary>Specifies the options for a <see cref="RaftNodeServer"/>, or for every node in a <see cref="RaftNodeGroup"/>.</summary>
public sealed record RaftNodeOptions
{
    /// <summary>
    /// Gets the clock used for key expiration and blocking command timeouts, such as a <c>FakeTimeProvider</c>, or <see langword="null"/>
    /// to use the system clock. Elections and other timeouts between nodes always use the system clock.
    /// </summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>
    /// Gets additional redis.conf directives, such as <c>maxmemory 10mb</c>. They override the defaults, including the port and the data
    /// directory.
    /// </summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>
    /// Gets a value indicating whether the server listens on a free TCP port on 127.0.0.1. If <see langword="false"/>, it listens on a Unix
    /// socket. A Raft group requires TCP ports.
    /// </summary>
    public bool HasPort { get; init; } = true;

    /// <summary>
    /// Gets a callback that receives the server's log messages at the notice level and above, such as xUnit's <c>output.WriteLine</c>. It
    /// is invoked on the server's threads.
    /// </summary>
    public Action<string>? Log { get; init; }
}
