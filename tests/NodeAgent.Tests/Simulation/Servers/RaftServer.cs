using NodeAgent.Core;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models the committed state of a Raft group. The consensus algorithm has its own simulator, so it's assumed to work.</summary>
internal sealed class RaftGroupState(string id)
{
    public string Id => id;

    public Dictionary<long, SimulatedNode> Members { get; } = [];

    public RaftServer? Leader { get; set; }

    public long Term { get; set; }

    public long LastMemberId { get; set; }

    public Write? Data { get; set; }
}

/// <summary>Models the membership commands and the elections of a RaftNode server.</summary>
internal sealed class RaftServer(SimulatedNode node, IEnumerable<string> configuration, Action<ServerExit> exited)
    : Server(node, configuration, exited)
{
    private const string StatePath = "raft/meta";
    private const int ElectionInterval = 500;

    private Membership? _membership;
    private bool _isLoading = true;
    private bool _wasRemoved;

    public RaftGroupState? Group => _membership?.Group;

    public bool IsLeader => Group?.Leader == this && Process.IsResponsive && HasQuorum();

    private bool IsMember => _membership?.Group.Members.ContainsKey(_membership.Id) == true;

    public override void Start()
    {
        _membership = Node.Disk.Find(StatePath)?.Content as Membership;
        Process.After(_membership is null ? 0 : Node.LoadTime, () =>
        {
            _isLoading = false;
            Process.Every(ElectionInterval, Campaign);
        });
    }

    public override void AcceptWrites()
    {
        if (World.Ledger.IsWriting && IsLeader)
        {
            World.Ledger.Commit(Group!.Data = new(Group.Data, 0, Now));
        }
    }

    public override RespValue Execute(string[] command)
    {
        if (command is ["RAFT.INFO"])
        {
            return RespValue.BulkString(Describe());
        }

        var error = Change(command);
        Scheduler.Log(Process.Name, $"{string.Join(' ', command)}: {error ?? "OK"}");
        return error is null ? Ok : RespValue.Error($"ERR {error}");
    }

    private string? Change(string[] command)
    {
        switch (command)
        {
            case ["RAFT.CLUSTER", ..] when _membership is not null || _wasRemoved || Node.Disk.IsFull:
                return "the server can't join a group";
            case ["RAFT.CLUSTER", "INIT"]:
                Join(new(RunId));
                return null;
            case ["RAFT.CLUSTER", "JOIN", .. var addresses]:
                var group = addresses.Select(address => (World.Network.Reach(Node, address.Split(':')[0])?.Server as RaftServer)?.Group)
                    .FirstOrDefault(group => group?.Leader is { IsLeader: true } leader && CanReach(leader));
                if (group is null || group.Members.ContainsValue(Node))
                {
                    return "no leader accepted the node";
                }

                Join(group);
                return null;
            case ["RAFT.NODE" or "RAFT.TRANSFER_LEADER", ..] when !IsLeader:
                return "not leader";
            case ["RAFT.NODE", "REMOVE", var id]:
                return Remove(Parse(id));
            case ["RAFT.TRANSFER_LEADER", .. var target]:
                var next = Group!.Members.Keys.Where(id => target is not [var wanted] || id == Parse(wanted)).Select(FindConnected)
                    .FirstOrDefault(member => member is not null && member != this);
                (Group.Leader, Group.Term) = next is null ? (this, Group.Term) : (next, Group.Term + 1);
                return next is null ? "no node can take over" : null;
            default:
                return Reject(command).ToString();
        }
    }

    private void Join(RaftGroupState group)
    {
        _membership = new(group, ++group.LastMemberId);
        group.Members[_membership.Id] = Node;
        Node.Disk.Save(StatePath, _membership);
    }

    private string? Remove(long id)
    {
        var removed = FindConnected(id);
        if (Group!.Members.Count == 1 || !Group.Members.Remove(id))
        {
            return "the node can't be removed";
        }

        // A node that is down isn't told, so it keeps its files.
        removed?.Node.Disk.Move("raft", $"raft.removed-{id}");
        removed?._wasRemoved = true;
        removed?._membership = null;
        return null;
    }

    private void Campaign()
    {
        if (IsMember && Group!.Leader?.IsLeader != true && HasQuorum())
        {
            (Group.Leader, Group.Term) = (this, Group.Term + 1);
            Scheduler.Log(Process.Name, $"leads term {Group.Term}");
        }
    }

    private bool CanReach(RaftServer other) => other.Process.IsResponsive && World.Network.AreConnected(Node, other.Node);

    private RaftServer? FindConnected(long id) =>
        Group!.Members.GetValueOrDefault(id)?.Server is RaftServer { _isLoading: false } other
            && other._membership == new Membership(Group, id) && CanReach(other) ? other : null;

    private bool HasQuorum() => Group!.Members.Keys.Count(id => FindConnected(id) is not null) * 2 > Group.Members.Count;

    private string Describe()
    {
        if (_membership is not var (group, id) || _isLoading)
        {
            return $"raft_state:{(_isLoading ? "loading" : "uninitialized")}\r\n"
                + (_wasRemoved ? "raft_problem:This server was removed from its Raft Cluster\r\n" : "");
        }

        var leader = IsMember && group.Leader is { IsLeader: true } current && CanReach(current) ? current._membership!.Id : -1;
        var index = group.Data?.Depth ?? 0;
        var text = World.Buffer.Clear()
            .Append($"raft_state:up\r\nraft_dbid:{group.Id}\r\nraft_node_id:{id}\r\nraft_role:{(leader == id ? "leader" : "follower")}\r\n")
            .Append($"raft_is_voting:yes\r\nraft_leader_id:{leader}\r\nraft_current_term:{group.Term}\r\n")
            .Append($"raft_current_index:{index}\r\nraft_commit_index:{index}\r\nraft_last_applied_index:{index}\r\n");
        foreach (var (other, member) in group.Members.Where(member => member.Key != id))
        {
            text.Append($"raft_node{other}:id={other},state={(FindConnected(other) is null ? "disconnected" : "connected")}")
                .Append($",voting=yes,client={member.Name}:{RedisServer.Port}\r\n");
        }

        return text.ToString();
    }

    private sealed record Membership(RaftGroupState Group, long Id);
}
