using NodeAgent.Tests.Simulation.Platform;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models the <c>CLUSTER</c> command.</summary>
internal sealed partial class ClusterBus
{
    /// <summary>The time for which gossip can't bring back a node that was forgotten.</summary>
    private const int BanTime = 60_000;

    private readonly HashSet<Socket> _handshakes = [];

    public RespValue Execute(string[] command)
    {
        switch (command)
        {
            case [_, "NODES"]:
                return RespValue.BulkString(DescribeNodes());
            case [_, "MYID"]:
                return RespValue.BulkString(Self.Id);
            case [_, "INFO"]:
                return RespValue.BulkString(DescribeState());
        }

        var error = Change(command);
        Commit();
        Scheduler.Log(server.Process.Name, $"replies {error ?? "OK"}");
        return error is null ? RespValue.SimpleString("OK") : RespValue.Error($"ERR {error}");
    }

    private string? Change(string[] command)
    {
        switch (command)
        {
            case [_, "MEET", var address, ..]:
                if (Connect(address, null) is { } link)
                {
                    _handshakes.Add(link);
                    Gossip(link, MessageKind.Meet);
                }

                return null;
            case [_, "SET-CONFIG-EPOCH", _] when _peers.Count > 1 || Self.Entry.Epoch != 0:
                return "The user can assign a config epoch only when the node does not know any other node.";
            case [_, "SET-CONFIG-EPOCH", var epoch]:
                Update(Self, Self.Entry with { Epoch = _currentEpoch = long.Parse(epoch) });
                return null;
            case [_, "MIGRATION", "CANCEL", "ALL"] or [_, "CANCELSLOTMIGRATIONS"]:
                return "unknown subcommand";
            case [_, "BUMPEPOCH"]:
                BumpEpoch();
                return null;
            case [_, "ADDSLOTSRANGE", var first, var last]:
                var shard = 1 << World.FindShard(int.Parse(first), int.Parse(last));
                if (_peers.Exists(peer => (peer.Entry.Shards & shard) != 0))
                {
                    return $"Slot {first} is already busy";
                }

                Update(Self, Self.Entry with { Shards = Self.Entry.Shards | shard });
                return null;
            case [_, "REPLICATE" or "FORGET", var id] when Find(id) is null || id == Self.Id:
                return $"Unknown node {id}";
            case [_, "REPLICATE", var id] when Find(id)!.Entry.Master is not null:
                return "I can only replicate a master, not a replica.";
            case [_, "REPLICATE", _] when Self.Entry.Master is null && (Self.IsVoter || server.Data is not null):
                return "To set a master the node must be empty and without assigned slots.";
            case [_, "REPLICATE", var id]:
                SetMaster(Find(id)!);
                AssignedAt = Now;
                return null;
            case [_, "FORGET", var id] when id == Self.Entry.Master:
                return "Can't forget my master!";
            case [_, "FORGET", var id]:
                DropLink(Find(id)!);
                _peers.Remove(Find(id)!);
                (_forgotten[id], _isUnsaved) = (Now + BanTime, true);
                return null;
            case [_, "RESET", ..] when Self.Entry.Master is null && server.Data is not null:
                return "CLUSTER RESET can't be called with master nodes containing keys";
            case [_, "RESET", .. var mode]:
                Reset(isHard: mode is ["HARD"]);
                return null;
            case [_, "FAILOVER", _] when Master is null:
                return "You should send CLUSTER FAILOVER to a replica";
            case [_, "FAILOVER", "FORCE"]:
                _manualEnd = Now + ManualTimeout;
                return null;
            case [_, "FAILOVER", "TAKEOVER"]:
                BumpEpoch();
                Replace(Master!, Self.Entry.Epoch);
                return null;
            default:
                return server.Reject(command).ToString();
        }
    }

    private void Reset(bool isHard)
    {
        server.Replication.Promote();
        server.Empty();
        _peers.ForEach(DropLink);
        _peers.RemoveRange(1, _peers.Count - 1);
        var entry = Self.Entry with { Master = null, Shards = 0 };
        Update(Self, isHard ? entry with { Id = Scheduler.CreateId(), Epoch = _currentEpoch = _lastVoteEpoch = 0 } : entry);
        _manualEnd = 0;
    }

    private string DescribeState()
    {
        var assigned = _peers.SelectMany(GetRanges).Sum(range => range.Last - range.First + 1);
        return $"cluster_state:{(IsHealthy ? "ok" : "fail")}\r\ncluster_slots_assigned:{assigned}\r\ncluster_known_nodes:{_peers.Count}\r\n"
            + $"cluster_current_epoch:{_currentEpoch}\r\ncluster_my_epoch:{(Master ?? Self).Entry.Epoch}\r\n";
    }

    private IEnumerable<(int First, int Last)> GetRanges(ClusterPeer peer) =>
        World.SlotRanges.Where((_, shard) => (peer.Entry.Shards & (1 << shard)) != 0);

    private string DescribeNodes()
    {
        var text = World.Buffer.Clear();
        foreach (var peer in _peers)
        {
            var entry = peer.Entry;
            text.Append($"{entry.Id} {(entry.Address is null ? ":0@0" : $"{entry.Address}:{RedisServer.Port}@16379")},{entry.Name} ")
                .Append(peer == Self ? "myself," : "").Append(entry.Master is null ? "master" : "slave")
                .Append(peer.FailedSince is not null ? ",fail" : peer.IsSuspected ? ",fail?" : "")
                .Append(entry.Address is null ? ",noaddr" : "")
                .Append($" {entry.Master ?? "-"} {peer.PingSent ?? 0} {peer.PongReceived} {(Find(entry.Master) ?? peer).Entry.Epoch} ")
                .Append(peer == Self || peer.Link is not null ? "connected" : "disconnected");
            foreach (var (first, last) in entry.Shards == 0 ? [] : GetRanges(peer))
            {
                text.Append($" {first}-{last}");
            }

            text.Append('\n');
        }

        return text.ToString();
    }
}
