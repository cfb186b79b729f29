using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Server.Blocking;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Raft.Acl;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Maintenance;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Connects Raft to the event loop. Proposes the writes of each loop iteration as a batch, and holds the replies until the batch is
/// committed.
/// </summary>
internal sealed class GroupRounds(
    ServerCore server, GroupLifecycle lifecycle, GroupView group, GroupUsers users, GroupGate gate, ProxyConnections proxies,
    LongRequests longRequests, GroupBlockedClients waits, Handover handover, MaintenanceWindow maintenance,
    LeasedCaches caches, Action announceLeader) : IGroup, IEffectFollower
{
    /// <summary>
    /// The maximum number of batches that can be waiting to commit. Requests that arrive in the meantime form the next batch, so batches
    /// grow under load while a single request is proposed immediately.
    /// </summary>
    private const int MaxOpenRounds = 1;

    /// <summary>The time, in milliseconds, allowed for all nodes to learn about the new leader before this node shuts down.</summary>
    private const int NewsTime = 100;

    /// <summary>The maximum time, in milliseconds, that shutdown waits for replies to forwarded requests.</summary>
    private const int LongestDrain = 1000;

    private readonly HeldReplies _held = server.Held;
    private readonly StoreState _state = server.State;

    private bool _isEnding;
    private long? _endsAt;

    public IGroupGate? Gate => group.IsOn ? gate : null;

    public GroupLifecycle Lifecycle => lifecycle;

    public bool IsReplica => group.IsReplica;

    public LogProgress Progress => group.Progress;

    public GroupMetrics? Metrics => GroupMetricsCollector.Collect(group, _held);

    public string? DiskProblem => group.DiskProblem;

    public bool MayRemove => !group.IsOn || gate.TakesWrites;

    public long LogBytes => lifecycle.Node?.Core.CachedBytes ?? 0;

    public bool HasMore => lifecycle.Node is { HasMore: true } || waits.HasReady;

    public TimeSpan? NextDeadline => lifecycle.TimeToStep;

    public bool MayEnd => _endsAt <= _state.RealNow && !waits.HasReady
        && (proxies.Owed == 0 || _endsAt + LongestDrain <= _state.RealNow)
        && (maintenance.IsDrained || _endsAt + server.Configuration.Group.MovingMilliseconds <= _state.RealNow);

    public void Serve(int token, Readiness readiness)
    {
        if (PeerTransport.Owns(token))
        {
            lifecycle.Node?.Peers.Ready(token, readiness, lifecycle.Node.Now);
        }
        else
        {
            proxies.Serve(token, readiness);
        }
    }

    public void Take(Effects effects)
    {
        if (_state.IsReplaying)
        {
            // These changes were replayed from the log. Proposing them again would apply them twice.
            return;
        }

        if (effects.IsOverflowed)
        {
            throw new IOException("A command or transaction changed more than 2 GB of data, which exceeds the Raft log entry limit");
        }

        gate.Lead!.Add(effects, _state.Now);
    }

    public void EndRound()
    {
        waits.Answer();
        if (!group.IsOn)
        {
            return;
        }

        announceLeader();
        _held.Take();
        TryPropose();
        lifecycle.Step();

        // Release the replies of committed batches first, even if this node has just lost leadership.
        ReleaseAgreed();
        if (lifecycle.Node?.Lead != gate.Lead)
        {
            Switch(lifecycle.Node?.Lead);
        }

        var isProposed = TryPropose();
        if (longRequests.TryPropose() || isProposed)
        {
            lifecycle.Node!.Flush(lifecycle.Node.Now);

            // With a leader lease, reads are confirmed immediately, so their replies can be released now.
            ReleaseAgreed();
        }

        if (handover.IsOn)
        {
            handover.Step(isQuiet: gate.Lead is { HasUnproposed: false } && _held is { Count: 0, HasCurrent: false });
        }

        gate.Step();
    }

    public bool WriteLast() => lifecycle.Node?.WriteLast() == true;

    public bool TryBeginEnding()
    {
        if (_isEnding)
        {
            return false;
        }

        maintenance.BeginEnding();
        if (!handover.IsOn && (gate.Lead is null || group.Members.VoterCount < 2 || !group.ReachesMajority))
        {
            _isEnding = !maintenance.IsDrained;
            _endsAt = _isEnding ? _state.RealNow : null;
            return _isEnding;
        }

        _isEnding = true;
        handover.BeginForShutdown(_ => _endsAt = _state.RealNow + NewsTime);
        return true;
    }

    public void Dispose()
    {
        lifecycle.Dispose();
        proxies.Dispose();
    }

    /// <summary>
    /// Proposes the pending changes, and records the conditions that must be met before the current batch of replies is released.
    /// </summary>
    private bool TryPropose()
    {
        if (gate.Lead is not { } lead || (_held.Count >= MaxOpenRounds && !lead.HasMemberChange)
            || !(_held.HasCurrent || lead.HasUnproposed))
        {
            return false;
        }

        if (lead is { HasUnproposed: true, IsTransferring: true })
        {
            // A key expired during a leadership transfer. Hold the replies that could reveal the expiration until the next leader is known.
            return false;
        }

        _state.LeastNow = Math.Max(_state.LeastNow, _state.Now);
        var isProposed = lead.TryProposeChanges();
        if (_held.HasCurrent)
        {
            var read = isProposed ? 0 : lifecycle.Node!.BeginRead(_held.NeedsLeaseOnly);
            _held.EndRound(new Agreement(lead.ChangedIndex, read, lead.Leases.Awaited));
        }

        // Assign log positions to ACL user changes now, so that they get the same position that their replies wait for.
        users.ApplyCommitted();
        return true;
    }

    private void ReleaseAgreed()
    {
        // Apply and persist committed ACL user changes before their replies are sent.
        users.Step();
        if (gate.Lead is { } lead)
        {
            _held.Release(lead.Reached);
        }
    }

    /// <summary>Starts serving as leader for the given term, or stops serving if <paramref name="lead"/> is null.</summary>
    private void Switch(LeaderTerm? lead)
    {
        gate.Lead = lead;
        _held.IsOn = lead is not null;

        // A follower expires keys only through log entries, not by its own clock.
        _state.Role = _state.Role with { IsRaftFollower = lead is null };
        if (lead is not null)
        {
            server.Propagation.Follow(this);
            return;
        }

        server.Propagation.Unfollow(this);
        _held.Cancel();
        caches.CloseAll();
        var blocked = server.Sessions.All
            .Where(one => one.Blocked is { KeyCount: > 0 } or { Command.Name: WaitCommand.Name or WaitAofRequest.Name });
        foreach (var session in blocked.ToArray())
        {
            server.Blocked.Unblock(session, BlockedClients.Demoted);
        }
    }
}
