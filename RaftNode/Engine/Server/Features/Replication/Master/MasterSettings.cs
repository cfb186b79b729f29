using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Holds the replication settings that apply to a master.</summary>
internal sealed class MasterSettings
{
    public const string MinReplicasUnsupportedError =
        "min-replicas-to-write must be 0 in a Raft group, which already commits each write on a majority of nodes";

    public long BacklogBytes { get; private set; } = 1 << 20;

    /// <summary>
    /// Gets how long the backlog is kept after the last replica disconnects, in seconds. A value of 0 keeps it indefinitely.
    /// </summary>
    public long BacklogSeconds { get; private set; } = 3600;

    public long PingSeconds { get; private set; } = 10;

    /// <summary>
    /// Gets the maximum time that shutdown waits for replicas, in seconds. With the Redis default of 10 seconds, Docker would kill the
    /// process before the data is saved.
    /// </summary>
    public long ShutdownSeconds { get; private set; } = 5;

    public long MinReplicas { get; private set; }

    public long MaxLagSeconds { get; private set; } = 10;

    /// <summary>Gets whether writes require at least <see cref="MinReplicas"/> replicas.</summary>
    public bool NeedsReplicas => MinReplicas > 0 && MaxLagSeconds > 0;

    /// <summary>Gets or sets a callback that is invoked when <see cref="NeedsReplicas"/> may have changed.</summary>
    public Action MinimumChanged { get; set; } = static () => { };

    public IEnumerable<Setting> GetDefinitions(ServerConfiguration configuration)
    {
        var minimum = Setting.Number("min-replicas-to-write", () => MinReplicas, value => Require(value, MaxLagSeconds), 0, int.MaxValue);
        return
        [
            minimum with
            {
                ParseWords = words => configuration.Raft.IsEnabled && words is not ["0"]
                    ? throw new SettingException(MinReplicasUnsupportedError)
                    : minimum.ParseWords(words),
            },
            Setting.Number("min-replicas-max-lag", () => MaxLagSeconds, value => Require(MinReplicas, value), 0, int.MaxValue),
            Setting.Memory("repl-backlog-size", () => BacklogBytes, value => BacklogBytes = value, min: 1),
            Setting.Number("repl-backlog-ttl", () => BacklogSeconds, value => BacklogSeconds = value, 0, long.MaxValue),
            Setting.Number("repl-ping-replica-period", () => PingSeconds, value => PingSeconds = value, 1, int.MaxValue),
            Setting.Number("shutdown-timeout", () => ShutdownSeconds, value => ShutdownSeconds = value, 0, int.MaxValue),
        ];
    }

    private void Require(long replicas, long lagSeconds)
    {
        (MinReplicas, MaxLagSeconds) = (replicas, lagSeconds);
        MinimumChanged();
    }
}
