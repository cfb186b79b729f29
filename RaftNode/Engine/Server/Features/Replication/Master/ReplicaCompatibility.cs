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
    public IEnumerable<(string Host, long Port, string Problem)> Problems => _records
        .Where(one => one.Value.Problem is not null && IsRecent(one.Value.SeenAt))
        .Select(static one => (one.Key.Host, one.Key.Port, one.Value.Problem!));

    /// <summary>
    /// Chooses the RDB version for a replica's snapshot. Reports an error and returns false if no version that the replica supports can
    /// represent the data.
    /// </summary>
    public bool TryChooseVersion(string host, ReplicaOptions options, out int version, out string problem)
    {
        (version, problem) = (options.WantsFunctionsOnly ? RdbFormat.Version : RdbVersions.Of(server.Databases), "");
        if (options.WantsFunctionsOnly || options.AnnouncedVersion == RdbFormat.NewestOfRedis)
        {
            return true;
        }

        var record = RecordOf(host, options);
        var newest = options.ValkeyVersion is not null ? options.AnnouncedVersion
            : record.RejectedVersion > options.AnnouncedVersion && IsRecent(record.RejectedAt) ? record.RejectedVersion - 1
            : RdbFormat.NewestOfRedis;
        if (RdbVersions.FindUnsupported(server.Databases, server.State, newest) is var (database, entry, needed))
        {
            var replica = options.ValkeyVersion is { } valkey
                ? $"is Valkey {valkey}"
                : $"failed to load a snapshot of RDB version {record.RejectedVersion}";
            Report(host, options, problem = SyncProblems.OfKey(database, entry.Key, needed, replica), isRefused: true);
            return false;
        }

        // If a Redis 8 replica was disconnected before an unsupported write, offer it the newer RDB version. Loading it proves support for
        // that write.
        version = Math.Min(Math.Max(version, options.IsRedis8 ? record.WantedVersion : 0), newest);
        version = version < RdbFormat.VersionWithTimes ? RdbFormat.Version
            : options.ValkeyVersion is not null ? RdbFormat.FirstOfValkey
            : version;
        return true;
    }

    /// <summary>Returns the RDB version of the last snapshot that the replica at this address loaded, or 0 if it is unknown.</summary>
    public int LoadedVersion(string host, ReplicaOptions options) => _records.GetValueOrDefault((host, options.Port))?.LoadedVersion ?? 0;

    /// <summary>Records that a replica was disconnected because the next write requires the given RDB version.</summary>
    public void NoteUnsupported(AttachedReplica replica, int version) => RecordOf(replica.Host, replica.Options).WantedVersion = version;

    /// <summary>Records a replica's first acknowledgment, which confirms that it has loaded its data.</summary>
    public void NoteOnline(AttachedReplica replica)
    {
        var record = RecordOf(replica.Host, replica.Options);
        (record.LoadedVersion, record.FailedLoads, record.Problem) = (replica.Options.SnapshotVersion, 0, null);
    }

    /// <summary>Records that a replica disconnected without loading its snapshot.</summary>
    public void NoteFailedLoad(AttachedReplica replica)
    {
        var (record, version) = (RecordOf(replica.Host, replica.Options), replica.Options.SnapshotVersion);
        if (++record.FailedLoads >= MaxFailedLoads)
        {
            (record.RejectedVersion, record.RejectedAt, record.WantedVersion) = (version, record.SeenAt, 0);
            Report(replica.Host, replica.Options, SyncProblems.OfSnapshot(version, record.FailedLoads), isRefused: false);
        }
    }

    private bool IsRecent(long timestamp) => server.Time.GetElapsedTime(timestamp) < RetryPeriod;

    /// <summary>
    /// Records and logs a synchronization error. Repeated errors of the same kind are throttled, because a replica retries every second.
    /// </summary>
    private void Report(string host, ReplicaOptions options, string problem, bool isRefused)
    {
        var record = RecordOf(host, options);
        if (record.Problem is null || record.IsRefused != isRefused || !IsRecent(record.LoggedAt))
        {
            record.LoggedAt = record.SeenAt;
            server.Log.ReplicaCannotSync($"{host}:{options.Port}", problem);
        }

        (record.Problem, record.IsRefused) = (problem, isRefused);
    }

    private Record RecordOf(string host, ReplicaOptions options)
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

        public int WantedVersion { get; set; }

        public int FailedLoads { get; set; }

        public int RejectedVersion { get; set; }

        public long RejectedAt { get; set; }

        public string? Problem { get; set; }

        public bool IsRefused { get; set; }

        public long LoggedAt { get; set; }
    }
}
