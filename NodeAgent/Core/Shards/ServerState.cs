using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;

namespace NodeAgent.Core.Shards;

/// <summary>Holds what a Redis server reports about its replication and its files.</summary>
internal sealed class ServerState
{
    private ServerState(
        RespValue ping, IReadOnlyDictionary<string, string> replication, IReadOnlyDictionary<string, string> files, string keyspace)
    {
        HasKeys = keyspace.Contains("keys=", StringComparison.Ordinal);
        HasAof = files.GetNumber("aof_enabled") != 0;
        IsSynchronizing = replication.GetNumber("master_sync_in_progress") != 0;
        IsLoading = files.GetNumber("loading") != 0;
        IsMaster = replication.GetValueOrDefault("role") == "master";
        IsLinkUp = replication.GetValueOrDefault("master_link_status") == "up";
        Master = new(replication.GetValueOrDefault("master_host", ""), (int)replication.GetNumber("master_port"));
        History = replication.GetValueOrDefault("master_replid", "");
        Offset = replication.GetNumber("master_repl_offset");
        HasBacklog = replication.GetNumber("repl_backlog_active", 1) != 0;
        Priority = (int)replication.GetNumber("slave_priority", 1);
        ConnectedReplicas = (int)replication.GetNumber("connected_slaves");
        GoodReplicas = (int)replication.GetNumber("min_slaves_good_slaves", int.MaxValue);
        Changes = (files.GetNumber("rdb_changes_since_last_save"), files.GetNumber("rdb_last_save_time"));
        IsRewriting = files.GetNumber("aof_rewrite_in_progress") + files.GetNumber("aof_rewrite_scheduled") > 0;
        AofSize = files.GetNumber("aof_current_size") + files.GetNumber("aof_buffer_length");
        HasDiskError = ping.ErrorCode == "MISCONF" || files.GetValueOrDefault("aof_last_write_status") == "err";
    }

    /// <summary>Gets the commands whose replies <see cref="Parse"/> reads.</summary>
    public static RedisCommand[] Commands { get; } =
    [
        RedisCommand.Create("PING"),
        RedisCommand.Create("INFO", "replication"),
        RedisCommand.Create("INFO", "persistence"),
        RedisCommand.Create("INFO", "keyspace"),
    ];

    public bool HasKeys { get; }

    public bool HasAof { get; }

    /// <summary>Gets a value indicating whether a replica is receiving a snapshot, which will replace its data.</summary>
    public bool IsSynchronizing { get; }

    public bool IsLoading { get; }

    public bool IsMaster { get; }

    public bool IsLinkUp { get; }

    /// <summary>Gets the address that a replica connects to.</summary>
    public RedisEndpoint Master { get; }

    /// <summary>Gets the replication ID. It changes when the server restarts, is promoted, or copies a master with another ID.</summary>
    public string History { get; }

    public long Offset { get; }

    /// <summary>Gets a value indicating whether writes advance the offset. They don't until a replica has connected.</summary>
    public bool HasBacklog { get; }

    public int Priority { get; }

    public int ConnectedReplicas { get; }

    /// <summary>Gets the number of replicas that count for <c>min-replicas-to-write</c>, or the maximum if that setting is off.</summary>
    public int GoodReplicas { get; }

    /// <summary>Gets a value that changes with every write. The offset also advances with pings and published messages.</summary>
    public (long Count, long SaveTime) Changes { get; }

    /// <summary>
    /// Gets a value indicating whether the AOF is being rewritten. After a full synchronization, it's outdated until then.
    /// </summary>
    public bool IsRewriting { get; }

    /// <summary>Gets the size of the AOF, including the writes that are still buffered, or 0 if the AOF is off.</summary>
    public long AofSize { get; }

    public bool HasDiskError { get; }

    /// <summary>Parses the end of a pipeline's replies. Returns null if they are missing, or if the server is busy with a script.</summary>
    public static ServerState? Parse(IReadOnlyList<RespValue>? replies) =>
        replies is [.., var ping, { IsError: false } replication, { IsError: false } files, { IsError: false } keyspace]
            ? new(ping, InfoReply.Parse(replication.AsString()), InfoReply.Parse(files.AsString()), keyspace.AsString())
            : null;
}
