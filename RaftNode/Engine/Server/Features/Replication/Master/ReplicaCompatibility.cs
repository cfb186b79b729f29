using RaftNode.Persistence.Rdb;
using RaftNode.Server.Core;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Chooses the snapshot format for each replica, and reports the replicas that can't take the data.</summary>
/// <remarks>
/// Valkey sends its version, but Redis doesn't. The snapshots that a Redis replica loads or rejects show what it supports.
/// The result is remembered by the replica's address across connections.
/// </remarks>
internal sealed class ReplicaCompatibility(ServerCore server)
{
    /// <summary>The number of failed loads in a row that count as a rejection. A single one may be a network failure.</summary>
    private const int MaxFailedLoads = 2;

    /// <summary>The number of addresses remembered. The one that was seen longest ago is forgotten first.</summary>
    private const int MaxRecords = 256;

    /// <summary>The time after a rejection until the replica gets another try. An error stays in INFO for as long.</summary>
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(string Host, long Port), Record> _records = [];

    /// <summary>The replicas that have recently failed to synchronize, with the reason.</summary>
    public IEnumerable<(string Host, long Port, string Problem)> Problems => _records
        .Where(one => one.Value.Problem is not null && IsRecent(one.Value.SeenAt))
        .Select(static one => (one.Key.Host, one.Key.Port, one.Value.Problem!));

    /// <summary>Chooses the RDB version of a replica's snapshot. Returns false, and reports why, if none would hold the data.</summary>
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
                : $"didn't load a snapshot of RDB version {record.RejectedVersion}";
            Report(host, options, problem = SyncProblems.OfKey(database, entry.Key, needed, replica), isRefused: true);
            return false;
        }

        // A Redis 8 replica proves by loading a newer snapshot that it supports the write that it was disconnected for.
        version = Math.Min(Math.Max(version, options.IsRedis8 ? record.WantedVersion : 0), newest);
        version = version < RdbFormat.VersionWithTimes ? RdbFormat.Version
            : options.ValkeyVersion is not null ? RdbFormat.FirstOfValkey
            : version;
        return true;
    }

    /// <summary>Returns the version of the last snapshot that the replica at an address has loaded, or 0.</summary>
    public int LoadedVersion(string host, ReplicaOptions options) => _records.GetValueOrDefault((host, options.Port))?.LoadedVersion ?? 0;

    /// <summary>Records that a replica was disconnected before a write that needs a version.</summary>
    public void NoteUnsupported(AttachedReplica replica, int version) => RecordOf(replica.Host, replica.Options).WantedVersion = version;

    /// <summary>Records a replica's first acknowledgment, which shows that it has loaded its data.</summary>
    public void NoteOnline(AttachedReplica replica)
    {
        var record = RecordOf(replica.Host, replica.Options);
        (record.LoadedVersion, record.FailedLoads, record.Problem) = (replica.Options.SnapshotVersion, 0, null);
    }

    /// <summary>Records that a replica has closed its connection instead of loading its snapshot.</summary>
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

    /// <summary>A replica retries every second, so the log gets the same kind of problem only once in a while.</summary>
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
