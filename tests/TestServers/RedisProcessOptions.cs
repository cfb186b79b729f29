namespace TestServers;

/// <summary>The options for the start of a Redis process.</summary>
public sealed record RedisProcessOptions
{
    /// <summary>Lines of redis.conf; they win over what is set by default.</summary>
    public IReadOnlyList<string> ConfigLines { get; init; } = [];

    /// <summary>The name or path of the server's executable.</summary>
    public string Executable { get; init; } = "redis-server";

    /// <summary>Whether it is a sentinel.</summary>
    public bool IsSentinel { get; init; }

    /// <summary>The password that clients, replicas and other sentinels need, or null.</summary>
    public string? Password { get; init; }

    /// <summary>The certificates with which it speaks TLS and nothing else, or null for none.</summary>
    public Certificates? Certificates { get; init; }

    /// <summary>The port, or null for one that is free.</summary>
    public int? Port { get; init; }
}
