using System.Globalization;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Holds the INFO fields that the master reported during the handshake. It is empty if the master denied the INFO command.
/// </summary>
internal sealed class MasterInfo
{
    /// <summary>The value of <see cref="Identity"/> when the master doesn't report an identity.</summary>
    public const string UnknownIdentity = "?";

    /// <summary>
    /// The maximum length of a master's identity, which is limited because it is stored in the Raft log. A run ID has 40 characters.
    /// </summary>
    private const int MaxIdentityLength = 64;

    private readonly Dictionary<string, string> _fields = [];

    /// <summary>
    /// Gets the master's Raft group ID if it has one, or otherwise its run ID. The value changes after any restart that could lose data.
    /// </summary>
    public string Identity =>
        (Text("raft_dbid") ?? Text("run_id")) is { Length: > 0 and <= MaxIdentityLength } id && id.All(char.IsAsciiLetterOrDigit)
            ? id
            : UnknownIdentity;

    public bool IsInGroup => Text("raft_dbid") is not null;

    public bool IsReplica => Text("role") == "slave";

    /// <summary>
    /// Gets whether the master has acted as a replica since it started, as is the case for a master promoted by a failover.
    /// </summary>
    public bool HasReplicated => IsReplica || Number(Text("total_net_repl_input_bytes")) > 0;

    public bool HasAppendOnlyFile => Text("aof_enabled") == "1";

    /// <summary>Gets the last position of the previous replication history that is included in the master's data.</summary>
    public ReplicationPosition BranchPoint => new(Text("master_replid2") ?? "", Number(Text("second_repl_offset")) - 1);

    public long Keys => SumAcrossDatabases("keys");

    public long ExpiringKeys => SumAcrossDatabases("expires");

    /// <summary>Parses an INFO reply and adds its fields.</summary>
    public void Add(string reply)
    {
        foreach (var line in reply.Split("\r\n"))
        {
            if (line.Split(':', 2) is [var name, var value])
            {
                _fields[name] = value;
            }
        }
    }

    private static long Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Sums one value across the INFO keyspace lines, which have the form <c>db0:keys=1,expires=0</c>.</summary>
    private long SumAcrossDatabases(string name) => _fields.Where(one => one.Key is ['d', 'b', >= '0' and <= '9', ..])
        .Sum(one => Number(one.Value.Split('=', ',').SkipWhile(word => word != name).ElementAtOrDefault(1)));

    private string? Text(string name) => _fields.GetValueOrDefault(name);
}
