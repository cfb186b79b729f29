namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models the elections of Redis Cluster.</summary>
internal sealed partial class ClusterBus
{
    /// <summary>The time for which an election that <c>CLUSTER FAILOVER FORCE</c> started can still be won.</summary>
    private const int ManualTimeout = 5000;

    private long _manualEnd;
    private long? _electionStart;
    private long _electionEpoch;
    private int _votes;

    private int ElectionTimeout => Math.Max(Timeout * 2, 2000);

    private void ContinueElection()
    {
        var isManual = Now < _manualEnd;
        if (Self.Entry.Master is null || Master is not { IsVoter: true } master
            || !(isManual || (master.FailedSince is not null && server.Get("cluster-replica-no-failover") != "yes")))
        {
            return;
        }

        // Even a manual failover can't start a new election until the previous one has been expired for as long as it lasted.
        if (!(Now - _electionStart <= ElectionTimeout * 2))
        {
            (_electionStart, _electionEpoch, _votes) = (Now + (isManual ? 0 : Scheduler.Between(500, 1000)), 0, 0);
        }

        if (Now < _electionStart || Now - _electionStart > ElectionTimeout)
        {
            return;
        }

        if (_electionEpoch == 0)
        {
            var (epoch, claim) = (_electionEpoch = ++_currentEpoch, master.Entry);
            Scheduler.Log(server.Process.Name, $"starts an election for epoch {epoch}");
            Broadcast((receiver, sender) => receiver.OnVoteRequest(sender, epoch, claim, isManual));
        }
        else if (_votes >= Quorum)
        {
            Replace(master, Math.Max(Self.Entry.Epoch, _electionEpoch));
        }
    }

    private void OnVoteRequest(ClusterPeer? candidate, long epoch, ClusterEntry claim, bool isManual)
    {
        if (!Self.IsVoter || candidate is null)
        {
            return;
        }

        if (epoch < _currentEpoch || _lastVoteEpoch == _currentEpoch || Find(candidate.Entry.Master) is not { } master
            || (master.FailedSince is null && !isManual) || Now - master.LastVote < Timeout * 2
            || _peers.Exists(peer => (peer.Entry.Shards & claim.Shards) != 0 && peer.Entry.Epoch > claim.Epoch))
        {
            Scheduler.Log(server.Process.Name, $"denies {candidate.Entry.Name} its vote for epoch {epoch}");
            return;
        }

        (_lastVoteEpoch, master.LastVote, _isUnsaved) = (_currentEpoch, Now, true);
        Send(candidate.Link, (receiver, voter) => receiver.OnVote(voter, epoch));
    }

    private void OnVote(ClusterPeer? voter, long epoch)
    {
        if (voter is { IsVoter: true } && epoch >= _electionEpoch)
        {
            _votes++;
            ContinueElection();
        }
    }

    private bool BumpEpoch()
    {
        var highest = Math.Max(_currentEpoch, _peers.Max(peer => peer.Entry.Epoch));
        var isBumped = Self.Entry.Epoch == 0 || Self.Entry.Epoch != highest;
        Update(Self, Self.Entry with { Epoch = isBumped ? ++_currentEpoch : Self.Entry.Epoch });
        return isBumped;
    }

    private void Replace(ClusterPeer master, long epoch)
    {
        Update(Self, Self.Entry with { Master = null, Epoch = epoch, Shards = master.Entry.Shards });
        Update(master, master.Entry with { Shards = 0 });
        _manualEnd = 0;
        server.Replication.Promote();
        Commit();
        _peers.ForEach(peer => Gossip(peer.Link, MessageKind.Pong));
        server.AcceptWrites();
    }
}
