using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models a Redis Cluster node's gossip and failure detection. Slots are assigned in ranges that are never split.</summary>
internal sealed partial class ClusterBus(RedisServer server)
{
    private const string FilePath = "nodes.conf";
    private const int TickInterval = 100;

    /// <summary>The time after its start for which a master rejects writes.</summary>
    private const int WritableDelay = 2000;

    private readonly List<ClusterPeer> _peers = [];
    private readonly Dictionary<string, long> _forgotten = [];
    private long _currentEpoch;
    private long _lastVoteEpoch;
    private long _healthyFrom = long.MaxValue;
    private bool _isStarted;
    private bool _isUnsaved;
    private int _ticks;

    private enum MessageKind
    {
        Ping,
        Pong,
        Meet,
    }

    public bool IsHealthy { get; private set; }

    /// <summary>Gets the time at which a command last gave the node a master, or null. The others learn of that through gossip.</summary>
    public long? AssignedAt { get; private set; }

    /// <summary>Gets a value indicating whether a master's address was reused. Redis never marks that master as failing.</summary>
    public bool HasVoterWithoutAddress => _peers.Exists(peer => peer is { IsVoter: true, IsFailing: false, Entry.Address: null });

    private ClusterPeer Self => _peers[0];

    private ClusterPeer? Master => Find(Self.Entry.Master);

    private int Quorum => (_peers.Count(peer => peer.IsVoter) / 2) + 1;

    private int Timeout { get; } = server.Get("cluster-node-timeout", 15_000);

    private World World => server.Node.World;

    private Scheduler Scheduler => World.Scheduler;

    private long Now => Scheduler.Now;

    public bool Owns(int shard) => (Self.Entry.Shards & (1 << shard)) != 0;

    public bool Follows(string id) => Self.Entry.Master == id;

    /// <summary>Erases the master's slots from the view, as a delayed message from before the master's promotion does.</summary>
    public void EraseSlotsOfMaster() => Update(Master!, Master!.Entry with { Shards = 0 });

    /// <summary>Reads or creates <c>nodes.conf</c>, and returns false if the disk is full.</summary>
    public bool Load()
    {
        var file = server.Node.Disk.Find(FilePath)?.Content as ClusterFile ?? new([new(Scheduler.CreateId(), null, "")], 0, 0);
        _peers.AddRange(file.Entries.Select(entry => new ClusterPeer(entry)));
        (_currentEpoch, _lastVoteEpoch) = (file.CurrentEpoch, file.LastVoteEpoch);
        Self.Entry = Self.Entry with { Address = server.Node.Address, Name = server.Node.HostName };
        return server.Node.Disk.Find(FilePath) is not null || Save();
    }

    public void Start()
    {
        (_isStarted, _healthyFrom) = (true, Now + WritableDelay);
        server.Process.Every(TickInterval, Tick);
    }

    private ClusterPeer? Find(string? id)
    {
        foreach (var peer in _peers)
        {
            if (peer.Id == id)
            {
                return peer;
            }
        }

        return null;
    }

    private bool Save()
    {
        var content = new ClusterFile([.. _peers.Select(peer => peer.Entry)], _currentEpoch, _lastVoteEpoch);

        // Redis 7.0 overwrites the file, which needs no free space.
        var file = World.Options.IsRedis7 ? server.Node.Disk.Find(FilePath) : null;
        file?.Write(content);
        file?.Flush();
        return (file ?? server.Node.Disk.Save(FilePath, content)) is not null;
    }

    private void Update(ClusterPeer peer, ClusterEntry entry) => (peer.Entry, _isUnsaved) = (entry, true);

    /// <summary>Saves any changes and updates the state, as Redis does at the end of each iteration of its event loop.</summary>
    private void Commit()
    {
        if (_isUnsaved && !Save())
        {
            server.Crash("Fatal: can't update cluster config file.");
        }

        var (voters, reachable) = (0, 0);
        foreach (var peer in _peers)
        {
            (voters, reachable) = peer.IsVoter ? (voters + 1, reachable + (peer.IsFailing ? 0 : 1)) : (voters, reachable);
        }

        var hasQuorum = reachable > voters / 2;
        _healthyFrom = hasQuorum || voters == 0 ? _healthyFrom : Now + Math.Clamp(Timeout, 500, 5000);
        (IsHealthy, _isUnsaved) = (hasQuorum && (IsHealthy || Self.Entry.Master is not null || Now >= _healthyFrom), false);
    }

    private void Tick()
    {
        if (server.IsLoading)
        {
            return;
        }

        ClusterPeer? stalest = null;
        for (var index = 1; index < _peers.Count; index++)
        {
            var peer = _peers[index];
            Check(peer);
            stalest = peer is { Link: not null, PingSent: null } && !(stalest?.PongReceived <= peer.PongReceived) ? peer : stalest;
        }

        if (++_ticks % (1000 / TickInterval) == 0 && stalest is not null)
        {
            Ping(stalest);
        }

        if (server.Replication.IsMaster && Master is { Entry.Address: { } address })
        {
            server.Replication.Follow(address, RedisServer.Port);
        }

        ContinueElection();
        Commit();
    }

    private void Check(ClusterPeer peer)
    {
        if (peer.Entry.Address is not { } address)
        {
            return;
        }

        if (peer.Link is null)
        {
            peer.Link = Connect(address, peer);
            Ping(peer);
        }
        else if (peer.PingSent is null && Now - peer.PongReceived > Timeout / 2)
        {
            Ping(peer);
        }
        else if (Now - peer.PingSent > Timeout / 2 && World.Network.Reach(server.Node, address)?.Server?.Process != peer.Link.Peer.Process)
        {
            DropLink(peer);
        }

        if (Now - peer.PingSent > Timeout && Now - peer.LastHeard > Timeout && !peer.IsFailing)
        {
            peer.IsSuspected = true;
        }
    }

    private Socket? Connect(string address, ClusterPeer? peer)
    {
        if (World.Network.Reach(server.Node, address)?.Server is not RedisServer { Cluster._isStarted: true, Process.IsAlive: true } other)
        {
            return null;
        }

        var link = Socket.Connect(server.Node, server.Process, other.Node, other.Process);
        link.Closed = () => peer?.Link = null;
        return link;
    }

    private static void DropLink(ClusterPeer peer)
    {
        peer.Link?.Close();
        peer.Link = null;
    }

    private void Ping(ClusterPeer peer)
    {
        peer.PingSent ??= Now;
        Gossip(peer.Link, MessageKind.Ping);
    }

    private void Send(Socket? link, Action<ClusterBus, ClusterPeer?> handle)
    {
        var (id, epoch) = (Self.Id, _currentEpoch);
        link?.Send(() =>
        {
            var receiver = ((RedisServer)link.Peer.Node.Server!).Cluster!;
            var sender = receiver.Find(id);
            if (sender is not null)
            {
                (sender.LastHeard, receiver._currentEpoch) = (Now, Math.Max(receiver._currentEpoch, epoch));
            }

            handle(receiver, sender);
            receiver.Commit();
        });
    }

    private void Broadcast(Action<ClusterBus, ClusterPeer?> handle) => _peers.ForEach(peer => Send(peer.Link, handle));

    private void Gossip(Socket? link, MessageKind kind)
    {
        if (link is not null)
        {
            var entries = new (ClusterEntry, bool)[_peers.Count];
            for (var index = 0; index < entries.Length; index++)
            {
                entries[index] = (_peers[index].Entry, _peers[index].IsFailing);
            }

            Send(link, (receiver, sender) => receiver.OnGossip(link.Peer, kind, sender, entries));
        }
    }

    private void OnGossip(Socket link, MessageKind kind, ClusterPeer? sender, (ClusterEntry Entry, bool IsFailing)[] entries)
    {
        var header = entries[0].Entry;
        var expected = kind == MessageKind.Pong ? _peers.Find(peer => peer.Link == link) : null;
        var isHandshake = kind == MessageKind.Meet || _handshakes.Remove(link);
        if (kind != MessageKind.Pong)
        {
            Gossip(link, MessageKind.Pong);
        }

        if (expected is not null && expected != sender)
        {
            Update(expected, expected.Entry with { Address = null });
            DropLink(expected);
            return;
        }

        if (sender is null && isHandshake)
        {
            _peers.Add(sender = new(new(header.Id, header.Address, header.Name)));
        }

        if (sender is null || sender == Self)
        {
            return;
        }

        if (sender.Entry.Address != header.Address && (kind == MessageKind.Ping || (isHandshake && kind == MessageKind.Pong)))
        {
            Move(sender, header.Address!);
        }

        if (expected is not null)
        {
            (sender.PingSent, sender.PongReceived, sender.IsSuspected) = (null, Now, false);
            sender.FailedSince = !sender.IsVoter || Now - sender.FailedSince > Timeout * 2 ? null : sender.FailedSince;
        }

        ApplyHeader(link, sender, header);
        foreach (var (entry, isFailing) in entries.AsSpan(1))
        {
            ApplyRumor(sender, entry, isFailing);
        }
    }

    private void Move(ClusterPeer peer, string address)
    {
        Update(peer, peer.Entry with { Address = address });
        DropLink(peer);
        if (peer == Master)
        {
            server.Replication.Follow(address, RedisServer.Port);
        }
    }

    private void ApplyHeader(Socket link, ClusterPeer sender, ClusterEntry header)
    {
        if (header.Master != sender.Entry.Master || (header.Master is null && header.Epoch > sender.Entry.Epoch))
        {
            var (epoch, shards) = header.Master is null ? (Math.Max(header.Epoch, sender.Entry.Epoch), sender.Entry.Shards) : (0, 0);
            Update(sender, sender.Entry with { Master = header.Master, Epoch = Math.Max(epoch, sender.Entry.Epoch), Shards = shards });
        }

        if (header.Master is null && header.Shards != sender.Entry.Shards)
        {
            Assign(sender, header.Shards, header.Epoch);
            if (_peers.Find(peer => (peer.Entry.Shards & header.Shards) != 0 && peer.Entry.Epoch > header.Epoch)?.Entry is { } owner)
            {
                Send(link, (receiver, _) => receiver.OnUpdate(owner));
            }
        }

        if (header.Master is null && Self.Entry.Master is null && header.Epoch == Self.Entry.Epoch
            && string.CompareOrdinal(header.Id, Self.Id) > 0)
        {
            Update(Self, Self.Entry with { Epoch = ++_currentEpoch });
        }
    }

    private void OnUpdate(ClusterEntry owner)
    {
        if (Find(owner.Id) is { } peer && peer != Self && peer.Entry.Epoch < owner.Epoch)
        {
            Update(peer, peer.Entry with { Master = null, Epoch = owner.Epoch });
            Assign(peer, owner.Shards, owner.Epoch);
        }
    }

    /// <summary>Applies a claim to slots. If it takes all slots of this node or its master, this node follows the claimant.</summary>
    private void Assign(ClusterPeer claimant, int shards, long epoch)
    {
        var master = Master ?? Self;
        var hadSlots = master.IsVoter;
        foreach (var owner in _peers.Where(peer => peer != claimant && (peer.Entry.Shards & shards) != 0))
        {
            if (owner.Entry.Epoch < epoch)
            {
                server.AcceptWrites();
                Update(owner, owner.Entry with { Shards = owner.Entry.Shards & ~shards });
            }
            else
            {
                shards &= ~owner.Entry.Shards;
            }
        }

        if ((shards & ~claimant.Entry.Shards) != 0)
        {
            Update(claimant, claimant.Entry with { Shards = claimant.Entry.Shards | shards });
        }

        if (hadSlots && !master.IsVoter)
        {
            SetMaster(claimant);
        }
        else if (master != Self && Find(master.Entry.Master) is { } next && next != Self)
        {
            SetMaster(next);
        }
    }

    private void ApplyRumor(ClusterPeer sender, ClusterEntry entry, bool isFailing)
    {
        if (Find(entry.Id) is not { } peer)
        {
            if (entry.Address is not null && _forgotten.GetValueOrDefault(entry.Id) <= Now)
            {
                _peers.Add(new(new(entry.Id, entry.Address, entry.Name)));
            }
        }
        else if (!isFailing)
        {
            peer.Reports.Remove(sender);
            if (peer.IsFailing && entry.Address is not null && entry.Address != peer.Entry.Address)
            {
                Update(peer, peer.Entry with { Address = entry.Address });
                DropLink(peer);
            }
        }
        else if (sender.Entry.Master is null && peer != Self)
        {
            peer.Reports[sender] = Now;
            if (peer.IsSuspected && peer.Reports.Values.Count(time => Now - time <= Timeout * 2) + (Master is null ? 1 : 0) >= Quorum)
            {
                MarkAsFailed(entry.Id);
                Broadcast((receiver, _) => receiver.MarkAsFailed(entry.Id));
            }
        }
    }

    private void MarkAsFailed(string id)
    {
        if (Find(id) is { FailedSince: null } peer && peer != Self)
        {
            (peer.FailedSince, peer.IsSuspected) = (Now, false);
        }
    }

    private void SetMaster(ClusterPeer master)
    {
        Update(Self, Self.Entry with { Master = master.Id });
        server.Replication.Follow(master.Entry.Address ?? "", RedisServer.Port);
        _manualEnd = 0;
    }
}
