namespace RedisLib.Administration.Migration;

/// <summary>A server's INFO reply. A group's leader stays a master while its group follows one, and has fields for that.</summary>
/// <remarks>The members in ServerState.Details.cs need all default sections. The others need only the replication section.</remarks>
internal sealed partial class ServerState(RedisEndpoint endpoint, string info)
{
    private readonly IReadOnlyDictionary<string, string> _fields = InfoReply.Parse(info);

    /// <summary>The master of a retired side. No server listens on port 0, so its replica refuses writes and keeps its data.</summary>
    public static RedisEndpoint Nowhere { get; } = new("127.0.0.1", 0);

    /// <summary>Like <see cref="Nowhere"/>, but marks a target that was detached to protect its copy, and not by a cancellation.</summary>
    public static RedisEndpoint Detached { get; } = new("127.0.0.2", 0);

    public RedisEndpoint Endpoint => endpoint;

    /// <summary>A new leader counts only once it knows whether its group follows a master.</summary>
    public bool IsMaster => Text("role") == "master" && Import != "unknown";

    public bool IsInGroup => Import is not null;

    /// <summary>The master that the server or its group follows, or null.</summary>
    public RedisEndpoint? Followed =>
        IsInGroup ? (Import == "none" ? null : Address("import_master")) : IsMaster ? null : Address("master");

    public bool IsWritable => Followed is null;

    public bool IsRetired => Followed is { Port: 0 };

    public bool IsCopying => IsInGroup ? Import is "receiving" or "loading" : Text("master_sync_in_progress") == "1";

    public bool IsLinkUp => IsInGroup ? Import == "streaming" : Text("master_link_status") == "up";

    /// <summary>Whether RaftNode has given the link up for a lasting error, such as data of a module.</summary>
    public bool HasStopped => Import == "stopped" || Text("master_link_stopped") == "1";

    /// <summary>Whether RaftNode stopped the link because its master may have restarted with older data.</summary>
    public bool IsProtectingData => Text(IsInGroup ? "import_data_protected" : "master_link_data_protected") == "1";

    /// <summary>The reason why the link failed last. Only RaftNode tells it.</summary>
    public string? LinkError => Text(IsInGroup ? "import_last_error" : "master_link_error");

    /// <summary>The length of the stream that the server gives to its replicas. Each member of a group has a stream of its own.</summary>
    public long Offset => _fields.Number(IsInGroup ? "external_repl_offset" : "master_repl_offset", absent: long.MaxValue);

    public string? StreamId => Text(IsInGroup ? "external_replid" : "master_replid");

    /// <summary>Whether the server holds a complete copy of a master that it follows or has followed.</summary>
    /// <remarks>RaftNode resets its link's downtime when it gets another master, but only a target with a copy is detached.</remarks>
    public bool HasCopy => !IsWritable && (IsInGroup
        ? CopyOffset >= 0
        : IsLinkUp || Followed == Detached || _fields.Number("master_link_down_since_seconds", absent: -1) >= 0);

    /// <summary>The ID of the stream that a replica's data comes from.</summary>
    public string? CopyId => Text(IsInGroup ? "import_replid" : "master_replid");

    /// <summary>The replica's offset in that stream. A group counts only committed writes.</summary>
    public long CopyOffset => _fields.Number(IsInGroup ? "import_offset" : "slave_repl_offset", absent: -1);

    /// <summary>The ID of the stream that the data came from before the last promotion or restart, or null.</summary>
    public string? FormerId =>
        Text(IsInGroup ? "import_ended_replid" : "master_replid2") is { } id && id.Any(digit => digit != '0') ? id : null;

    /// <summary>The offset up to which the data includes the stream of <see cref="FormerId"/>.</summary>
    public long FormerOffset => IsInGroup ? _fields.Number("import_ended_offset") : _fields.Number("second_repl_offset") - 1;

    private string? Import => Text("import_state");

    /// <summary>The server that speaks for a side: its only master or leader, else the one that follows a server of another side.</summary>
    public static ServerState? HeadOf(IReadOnlyList<ServerState> states, IReadOnlyList<RedisEndpoint> side) =>
        states.Where(state => state.IsMaster).ToList() switch
        {
            [var only] => only,
            [] => states.Where(state => !state.IsInGroup && !side.Contains(state.Followed!.Value))
                .MaxBy(state => (state.IsRetired, state._fields.Number("connected_slaves"))),
            _ => null,
        };

    /// <summary>Whether the data comes from the stream of that server.</summary>
    public bool IsCopyOf(ServerState source) => !IsWritable && CopyId is { } id && id == source.StreamId;

    /// <summary>Whether the server has every write that the source had at its report.</summary>
    public bool HasAllOf(ServerState source) => IsCopyOf(source) && !IsCopying && !HasStopped && CopyOffset >= source.Offset;

    private string? Text(string name) => _fields.GetValueOrDefault(name) is { Length: > 0 } text ? text : null;

    private RedisEndpoint Address(string prefix) => new(Text($"{prefix}_host") ?? "", (int)_fields.Number($"{prefix}_port", absent: -1));
}
