namespace RedisLib.Administration.Migration;

/// <summary>Represents a server's replication state, parsed from its <c>INFO</c> reply.</summary>
/// <remarks>
/// A Raft leader reports the master role even while its group replicates from an external master, and describes that link in separate
/// fields. The members in ServerState.Details.cs require all default <c>INFO</c> sections. The others require only the replication section.
/// </remarks>
internal sealed partial class ServerState(RedisEndpoint endpoint, string info)
{
    private readonly IReadOnlyDictionary<string, string> _fields = InfoReply.Parse(info);

    /// <summary>
    /// Gets the placeholder master address used to retire a server. Nothing listens on port 0, so a replica of this address keeps its data
    /// and rejects writes.
    /// </summary>
    public static RedisEndpoint RetiredMarker { get; } = new("127.0.0.1", 0);

    /// <summary>
    /// Gets a placeholder master address like <see cref="RetiredMarker"/>. It marks a target that was detached to protect its data, as
    /// opposed to one whose migration was canceled.
    /// </summary>
    public static RedisEndpoint DetachedMarker { get; } = new("127.0.0.2", 0);

    public RedisEndpoint Endpoint => endpoint;

    /// <summary>
    /// Gets whether the server is a master. A new Raft leader counts only after it knows whether its group replicates from an external
    /// master.
    /// </summary>
    public bool IsMaster => GetField("role") == "master" && Import != "unknown";

    public bool IsInGroup => Import is not null;

    /// <summary>Gets the master that the server or its Raft group replicates from, or null if there is none.</summary>
    public RedisEndpoint? MasterEndpoint =>
        IsInGroup ? (Import == "none" ? null : Address("import_master")) : IsMaster ? null : Address("master");

    public bool IsWritable => MasterEndpoint is null;

    public bool IsRetired => MasterEndpoint is { Port: 0 };

    public bool IsCopying => IsInGroup ? Import is "receiving" or "loading" : GetField("master_sync_in_progress") == "1";

    public bool IsLinkUp => IsInGroup ? Import == "streaming" : GetField("master_link_status") == "up";

    /// <summary>Gets whether RaftNode has stopped replicating because of a permanent error, such as unsupported module data.</summary>
    public bool HasStopped => Import == "stopped" || GetField("master_link_stopped") == "1";

    /// <summary>Gets whether RaftNode has stopped replicating because its master may have restarted with older data.</summary>
    public bool IsProtectingData => GetField(IsInGroup ? "import_data_protected" : "master_link_data_protected") == "1";

    /// <summary>Gets the last replication link error. Only RaftNode reports this value.</summary>
    public string? LinkError => GetField(IsInGroup ? "import_last_error" : "master_link_error");

    /// <summary>
    /// Gets the offset of the replication stream that the server sends to its replicas. Each Raft node has its own stream.
    /// </summary>
    public long Offset => _fields.GetNumber(IsInGroup ? "external_repl_offset" : "master_repl_offset", defaultValue: long.MaxValue);

    public string? StreamId => GetField(IsInGroup ? "external_replid" : "master_replid");

    /// <summary>Gets whether the server holds a complete copy of its current or former master's data.</summary>
    /// <remarks>
    /// RaftNode resets the link downtime when its master changes. A detached target still counts, because a target is detached only if it
    /// has a complete copy.
    /// </remarks>
    public bool HasCopy => !IsWritable && (IsInGroup
        ? CopyOffset >= 0
        : IsLinkUp || MasterEndpoint == DetachedMarker || _fields.GetNumber("master_link_down_since_seconds", defaultValue: -1) >= 0);

    /// <summary>Gets the replication ID of the master that the replica's data came from.</summary>
    public string? CopyId => GetField(IsInGroup ? "import_replid" : "master_replid");

    /// <summary>Gets the replica's offset in its master's replication stream. A Raft group counts only committed writes.</summary>
    public long CopyOffset => _fields.GetNumber(IsInGroup ? "import_offset" : "slave_repl_offset", defaultValue: -1);

    /// <summary>Gets the replication ID that the server had before its last promotion or restart, or null if there is none.</summary>
    public string? PreviousId =>
        GetField(IsInGroup ? "import_ended_replid" : "master_replid2") is { } id && id.Any(digit => digit != '0') ? id : null;

    /// <summary>Gets the last offset that the server received under its previous replication ID, <see cref="PreviousId"/>.</summary>
    public long PreviousOffset => IsInGroup ? _fields.GetNumber("import_ended_offset") : _fields.GetNumber("second_repl_offset") - 1;

    private string? Import => GetField("import_state");

    /// <summary>
    /// Selects the server that represents one side of a migration: its only master or leader or, if it has none, the replica whose master
    /// is outside that side. Returns null if there are multiple masters.
    /// </summary>
    public static ServerState? SelectMaster(IReadOnlyList<ServerState> states, IReadOnlyList<RedisEndpoint> side) =>
        states.Where(state => state.IsMaster).ToList() switch
        {
            [var only] => only,
            [] => states.Where(state => !state.IsInGroup && !side.Contains(state.MasterEndpoint!.Value))
                .MaxBy(state => (state.IsRetired, state._fields.GetNumber("connected_slaves"))),
            _ => null,
        };

    /// <summary>Returns whether this server is read-only and its data came from the given server's current replication stream.</summary>
    public bool IsCopyOf(ServerState source) => !IsWritable && CopyId is { } id && id == source.StreamId;

    /// <summary>Returns whether this server has every write that the source had when its state was read.</summary>
    public bool HasAllOf(ServerState source) => IsCopyOf(source) && !IsCopying && !HasStopped && CopyOffset >= source.Offset;

    private string? GetField(string name) => _fields.GetValueOrDefault(name) is { Length: > 0 } text ? text : null;

    private RedisEndpoint Address(string prefix) =>
        new(GetField($"{prefix}_host") ?? "", (int)_fields.GetNumber($"{prefix}_port", defaultValue: -1));
}
