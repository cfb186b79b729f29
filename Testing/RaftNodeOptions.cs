namespace RedisTopologies.Testing;

/// <summary>The options of a <see cref="RaftNodeServer"/>, or of all members of a <see cref="RaftNodeGroup"/>.</summary>
public sealed record RaftNodeOptions
{
    /// <summary>
    /// The clock by which keys expire and blocking commands time out, such as a <c>FakeTimeProvider</c>; null for the machine's.
    /// Elections and the other deadlines between servers always follow the machine's.
    /// </summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>Lines of redis.conf, such as <c>maxmemory 10mb</c>. They override the defaults, the port and the folder included.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Whether the server listens on a free port of 127.0.0.1. If not, it has a Unix socket; a group needs ports.</summary>
    public bool HasPort { get; init; } = true;

    /// <summary>Takes the notices and warnings of the log on the server's threads, such as <c>output.WriteLine</c> of xunit.</summary>
    public Action<string>? Log { get; init; }
}
