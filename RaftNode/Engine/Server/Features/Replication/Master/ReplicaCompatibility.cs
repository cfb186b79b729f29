using RaftNode.Persistence.Rdb;
using RaftNode.Server.Core;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Chooses the RDB version of each replica's snapshot, and reports replicas that don't support the data.</summary>
/// <remarks>
/// Valkey sends its version, but Redis doesn't, so a Redis replica's capabilities are inferred from the snapshots that it loads or rejects.
/// The result is cached by replica address across connections.
/// </remarks>
internal sealed class ReplicaCompatibility(ServerCore server)
{
    /// <summary>
    /// The number of consecutive failed loads after which a snapshot counts as rejected. A single failure could be a network error.
    /// </summary>
    private const int MaxFailedLoads = 2;

    /// <summary>The maximum number of replica addresses to track. The least recently seen address is evicted first.</summary>
    private const int MaxRecords = 256;

    /// <summary>
    /// The time after which a rejected RDB version is offered to the replica again. Errors stay in INFO for the same length of time.
    /// </summary>
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Host, long Port), Record> _records = [];

    /// <summary>Gets the replicas that recently failed to synchronize, with the reason for each failure.</summary>
    public IEnumerable<(string Host, long Port, string Problem)> Errors => _records
        .Where(one => one.Value.Error is not null && IsRecent(one.Value.SeenAt))
        .Select(static one => (one.Key.Host, one.Key.Port, one.Value.Error!));

    /// <summary>
    /// Chooses the RDB version for a replica's snapshot. Reports an error and returns false if no version that the replica supports can
    /// represent the data.
    /// </summary>
    public bool TryChooseVersion(string host, ReplicaOptions options, out int version, out string error)
    {
        (version, error) = (options.WantsFunctionsOnly ? RdbFormat.Version : RdbVersions.GetRequired(server.Databases), "");
        if (options.WantsFunctionsOnly || options.AnnouncedVersion == RdbFormat.LatestRedisVersion)
        {
            return true;
        }

        var record = GetRecord(host, options);
        var newest = options.ValkeyVersion is not null ? options.AnnouncedVersion
            : record.RejectedVersion > options.AnnouncedVersion && IsRecent(record.RejectedAt) ? record.RejectedVersion - 1
            : RdbFormat.LatestRedisVersion;
        if (RdbVersions.FindUnsupported(server.Databases, server.State, newest) is var (database, entry, needed))
        {
            var replica = options.ValkeyVersion is { } valkey
                ? $"is Valkey {valkey}"
                : $"failed to load a snapshot of RDB version {record.RejectedVersion}";
            Report(host, options, error = SyncErrors.UnsupportedKey(database, entry.Key, needed, replica), isRejected: true);
            return false;
        }

        // If a Redis 8 replica was disconnected before an unsupported write, offer it the newer RDB version. Loading it proves support for
        // that write.
        version = Math.Min(Math.Max(version, options.IsRedis8 ? record.RequiredVersion : 0), newest);
        version = version < RdbFormat.VersionWithFieldTtl ? RdbFormat.Version
            : options.ValkeyVersion is not null ? RdbFormat.FirstValkeyVersion
            : version;
        return true;
    }

    /// <summary>Returns the RDB version of the last snapshot that the replica at this address loaded, or 0 if it is unknown.</summary>
    public int LoadedVersion(string host, ReplicaOptions options) => _records.GetValueOrDefault((host, options.Port))?.LoadedVersion ?? 0;

    /// <summary>Records that a replica was disconnected because the next write requires the given RDB version.</summary>
    public void RecordUnsupported(AttachedReplica replica, int version) =>
        GetRecord(replica.Host, replica.Options).RequiredVersion = version;

    /// <summary>Records a replica's first acknowledgment, which confirms that it has loaded its data.</summary>
    public void RecordOnline(AttachedReplica replica)
    {
        var record = GetRecord(replica.Host, replica.Options);
        (record.LoadedVersion, record.FailedLoads, record.Error) = (replica.Options.SnapshotVersion, 0, null);
    }

    /// <summary>Records that a replica disconnected without loading its snapshot.</summary>
    public void RecordFailedLoad(AttachedReplica replica)
    {
        var (record, version) = (GetRecord(replica.Host, replica.Options), replica.Options.SnapshotVersion);
        if (++record.FailedLoads >= MaxFailedLoads)
        {
            (record.RejectedVersion, record.RejectedAt, record.RequiredVersion) = (version, record.SeenAt, 0);
            Report(replica.Host, replica.Options, SyncErrors.SnapshotNotLoaded(version, record.FailedLoads), isRejected: false);
        }
    }

    private bool IsRecent(long timestamp) => server.Time.GetElapsedTime(timestamp) < RetryPeriod;

    /// <summary>
    /// Records and logs a synchronization error. Repeated errors of the same kind are throttled, because a replica retries every second.
    /// </summary>
    private void Report(string host, ReplicaOptions options, string error, bool isRejected)
    {
        var record = GetRecord(host, options);
        if (record.Error is null || record.IsRejected != isRejected || !IsRecent(record.LoggedAt))
        {
            record.LoggedAt = record.SeenAt;
            server.Log.ReplicaCannotSync($"{host}:{options.Port}", error);
        }

        (record.Error, record.IsRejected) = (error, isRejected);
    }

    private Record GetRecord(string host, ReplicaOptions options)
    {
        if (!_records.TryGetValue((host, options.Port), out var record))
        {
            if (_records.Count == MaxRecords)
            {
                _records.Remove(_records.MinBy(static one => one.Value.SeenAt).Key);
            }

            _records[(host, options.Port)] = record = new Record();
        }

        record.SeenAt = server.Time.GetTimestamp();
        return record;
    }

    private sealed class Record
    {
        public long SeenAt { get; set; }

        public int LoadedVersion { get; set; }

        public int RequiredVersion { get; set; }

        public int FailedLoads { get; set; }

        public int RejectedVersion { get; set; }

        public long RejectedAt { get; set; }

        public string? Error { get; set; }

        public bool IsRejected { get; set; }

        public long LoggedAt { get; set; }
    }
}
