using System.Globalization;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The fields that a master reported with INFO during the handshake. It has none if the master denies INFO.</summary>
internal sealed class MasterInfo
{
    /// <summary>The <see cref="Identity"/> of a master that doesn't report one.</summary>
    public const string UnknownIdentity = "?";

    /// <summary>Identities are stored in the Raft log, so their length is limited. A run ID has 40 characters.</summary>
    private const int MaxIdentityLength = 64;

    private readonly Dictionary<string, string> _fields = [];

    /// <summary>
    /// The ID of the master's Raft group, or else the run ID of its process. It changes whenever a restart can lose data.
    /// </summary>
    public string Identity =>
        (Text("raft_dbid") ?? Text("run_id")) is { Length: > 0 and <= MaxIdentityLength } id && id.All(char.IsAsciiLetterOrDigit)
            ? id
            : UnknownIdentity;

    public bool IsInGroup => Text("raft_dbid") is not null;

    public bool IsReplica => Text("role") == "slave";

    /// <summary>Whether the server has replicated from another one since it started, as the new master of a failover has.</summary>
    public bool HasReplicated => IsReplica || Number(Text("total_net_repl_input_bytes")) > 0;

    public bool HasAppendOnlyFile => Text("aof_enabled") == "1";

    /// <summary>The last position of the previous stream that the master's data includes.</summary>
    public ReplicationPosition BranchPoint => new(Text("master_replid2") ?? "", Number(Text("second_repl_offset")) - 1);

    public long Keys => SumOfDatabases("keys");

    public long ExpiringKeys => SumOfDatabases("expires");

    /// <summary>Adds the fields of an INFO reply.</summary>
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

    /// <summary>Adds up a value of the lines <c>db0:keys=1,expires=0</c>.</summary>
    private long SumOfDatabases(string name) => _fields.Where(one => one.Key is ['d', 'b', >= '0' and <= '9', ..])
        .Sum(one => Number(one.Value.Split('=', ',').SkipWhile(word => word != name).ElementAtOrDefault(1)));

    private string? Text(string name) => _fields.GetValueOrDefault(name);
}
