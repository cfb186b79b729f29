namespace TestServers;

/// <summary>Options for starting a Redis process.</summary>
public sealed record RedisProcessOptions
{
    /// <summary>Gets additional redis.conf lines, which override the defaults.</summary>
    public IReadOnlyList<string> ConfigLines { get; init; } = [];

    /// <summary>Gets the path of the configuration file, relative to the server's directory.</summary>
    public string ConfigFile { get; init; } = "redis.conf";

    /// <summary>Gets the name or path of the server executable.</summary>
    public string Executable { get; init; } = "redis-server";

    /// <summary>Gets a value indicating whether to run the process as a Sentinel.</summary>
    public bool IsSentinel { get; init; }

    /// <summary>Gets the password required from clients, replicas and other Sentinels, or <see langword="null"/> for none.</summary>
    public string? Password { get; init; }

    /// <summary>Gets the certificates for a TLS-only server, or <see langword="null"/> to disable TLS.</summary>
    public Certificates? Certificates { get; init; }

    /// <summary>Gets the port to listen on, or <see langword="null"/> to choose a free port.</summary>
    public int? Port { get; init; }
}
