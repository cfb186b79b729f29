using System.Globalization;
using RedisLib.Administration.Replication;

namespace RedisLib.Administration.Migration;

/// <content>The values that come from other sections of INFO than replication.</content>
internal sealed partial class ServerState
{
    public string? RunId => Text("run_id");

    public bool IsRaftNode => Text("server_name") == "raftnode";

    /// <summary>Whether the server has <c>replica-protect-data</c>. RaftNode releases that report Redis 7 don't.</summary>
    public bool CanProtectData => IsRaftNode && Text("redis_version") is not ['7', '.', ..];

    /// <summary>The server's name and version, for error messages.</summary>
    public string Product =>
        IsRaftNode ? "RaftNode" : Text("valkey_version") is { } version ? $"Valkey {version}" : $"Redis {Text("redis_version")}";

    public long Keys => KeyCounts.Parse(info);

    /// <summary>Whether a master is still loading its files, so that its keys and IDs are incomplete.</summary>
    public bool IsStarting => Text("loading") == "1" && !IsCopying;

    /// <summary>Whether the server certainly has never copied another one: it started empty, and has no replication history.</summary>
    public bool HasNeverCopied => IsInGroup
        ? Text("import_ended_offset") == "-1"
        : Offset == 0 && Text("aof_enabled") == "0" && Text("rdb_last_load_keys_loaded") == "0";

    /// <summary>Whether <see cref="FormerId"/> was read from an RDB file at startup. RaftNode doesn't store it there.</summary>
    public bool HasFormerIdFromFile => !IsRaftNode && Text("total_net_repl_input_bytes") == "0";

    /// <summary>The number of full synchronizations that the server has started, for all its replicas.</summary>
    public long FullSyncs => _fields.Number("sync_full");

    /// <summary>The number of connections closed for exceeding an output buffer limit. Redis 7.0 doesn't report it.</summary>
    public long BufferOverflows => _fields.Number("client_output_buffer_limit_disconnections");

    public bool HasFailedToSave => Text("rdb_last_bgsave_status") == "err";

    /// <summary>Returns why a RaftNode master rejects a replica that can't represent one of its keys, or null.</summary>
    /// <remarks>The replica is matched by port, because the master may know it by another address.</remarks>
    public string? RejectionOf(ServerState replica) => _fields
        .Where(static field => field.Key.StartsWith("sync_error", StringComparison.Ordinal))
        .Select(field => field.Value.Split($",port={replica.Text("tcp_port")},reason=", 2))
        .FirstOrDefault(static parts => parts is [_, var reason] && reason.StartsWith("key ", StringComparison.Ordinal))?[1];

    /// <summary>The bytes of the current snapshot that a replica has received.</summary>
    public long ReceivedBytes => _fields.Number(IsInGroup ? "import_sync_read_bytes" : "master_sync_read_bytes");

    /// <summary>The size of the current snapshot, or null if the master has not announced it.</summary>
    public long? SnapshotBytes =>
        _fields.Number(IsInGroup ? "import_sync_total_bytes" : "master_sync_total_bytes") is > 0 and var bytes ? bytes : null;

    /// <summary>The percentage of the current snapshot that a replica has loaded, or null if unknown.</summary>
    public int? LoadedPercent => (IsInGroup ? Import == "loading" : IsCopying)
        && double.TryParse(Text(IsInGroup ? "import_loading_perc" : "loading_loaded_perc"), CultureInfo.InvariantCulture, out var percent)
        ? (int)Math.Min(percent, 100)
        : null;
}
