using System.Globalization;
using RedisLib.Administration.Replication;

namespace RedisLib.Administration.Migration;

/// <summary>Contains the properties that are read from <c>INFO</c> sections other than replication.</summary>
internal sealed partial class ServerState
{
    public string? RunId => GetField("run_id");

    public bool IsRaftNode => GetField("server_name") == "raftnode";

    /// <summary>
    /// Gets whether the server supports <c>replica-protect-data</c>. RaftNode versions that identify as Redis 7 don't support it.
    /// </summary>
    public bool CanProtectData => IsRaftNode && GetField("redis_version") is not ['7', '.', ..];

    /// <summary>Gets the server's product name and version, for use in error messages.</summary>
    public string Product =>
        IsRaftNode ? "RaftNode" : GetField("valkey_version") is { } version ? $"Valkey {version}" : $"Redis {GetField("redis_version")}";

    public long Keys => KeyCounts.Parse(info);

    /// <summary>
    /// Gets whether the server is still loading its data from disk, in which case its key count and replication IDs are incomplete.
    /// </summary>
    public bool IsStarting => GetField("loading") == "1" && !IsCopying;

    /// <summary>Gets whether the server is known to have started empty and never replicated from another server.</summary>
    public bool HasNeverCopied => IsInGroup
        ? GetField("import_ended_offset") == "-1"
        : Offset == 0 && GetField("aof_enabled") == "0" && GetField("rdb_last_load_keys_loaded") == "0";

    /// <summary>
    /// Gets whether <see cref="PreviousId"/> was loaded from an RDB file at startup. RaftNode doesn't store that ID in RDB files.
    /// </summary>
    public bool HasFormerIdFromFile => !IsRaftNode && GetField("total_net_repl_input_bytes") == "0";

    /// <summary>Gets the total number of full resynchronizations that the server has started for its replicas.</summary>
    public long FullSyncs => _fields.GetNumber("sync_full");

    /// <summary>
    /// Gets the number of connections that were closed for exceeding an output buffer limit. Redis 7.0 doesn't report this value.
    /// </summary>
    public long BufferOverflows => _fields.GetNumber("client_output_buffer_limit_disconnections");

    public bool HasFailedToSave => GetField("rdb_last_bgsave_status") == "err";

    /// <summary>
    /// Returns the reason why this RaftNode master won't synchronize the given replica, or null if there is none. The master rejects a
    /// replica that can't load one of the keys.
    /// </summary>
    /// <remarks>The replica is matched by port because the master may know it by a different address.</remarks>
    public string? GetRejectionReason(ServerState replica) => _fields
        .Where(static field => field.Key.StartsWith("sync_error", StringComparison.Ordinal))
        .Select(field => field.Value.Split($",port={replica.GetField("tcp_port")},reason=", 2))
        .FirstOrDefault(static parts => parts is [_, var reason] && reason.StartsWith("key ", StringComparison.Ordinal))?[1];

    /// <summary>Gets the number of snapshot bytes that the replica has received.</summary>
    public long ReceivedBytes => _fields.GetNumber(IsInGroup ? "import_sync_read_bytes" : "master_sync_read_bytes");

    /// <summary>Gets the size of the snapshot being transferred, in bytes, or null if the master didn't report it.</summary>
    public long? SnapshotBytes =>
        _fields.GetNumber(IsInGroup ? "import_sync_total_bytes" : "master_sync_total_bytes") is > 0 and var bytes ? bytes : null;

    /// <summary>Gets the percentage of the snapshot that the replica has loaded, or null if it is unknown.</summary>
    public int? LoadedPercent => (IsInGroup ? Import == "loading" : IsCopying)
        && double.TryParse(
            GetField(IsInGroup ? "import_loading_perc" : "loading_loaded_perc"), CultureInfo.InvariantCulture, out var percent)
        ? (int)Math.Min(percent, 100)
        : null;
}
