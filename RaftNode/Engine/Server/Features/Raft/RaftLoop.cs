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
internal sealed class RaftLoop(
    ServerCore server, RaftLifecycle lifecycle, RaftView group, RaftUsers users, RaftGate gate, ProxyConnections proxies,
    LargeRequests largeRequests, RaftBlockedClients waits, GracefulTransfer transfer, MaintenanceWindow maintenance,
    LeasedCaches caches, Action announceLeader) : IRaftService, IEffectConsumer
{
    /// <summary>
    /// The maximum number of batches that can be waiting to commit. Requests that arrive in the meantime form the next batch, so batches
    /// grow under load while a single request is proposed immediately.
    /// </summary>
    private const int MaxPendingBatches = 1;

    /// <summary>The time, in milliseconds, allowed for all nodes to learn about the new leader before this node shuts down.</summary>
    private const int LeaderPropagationDelay = 100;

    /// <summary>The maximum time, in milliseconds, that shutdown waits for replies to forwarded requests.</summary>
    private const int DrainTimeout = 1000;

    private readonly HeldReplies _held = server.Held;
    private readonly StoreState _state = server.State;

    private bool _isStopping;
    private long? _stopsAt;

    public IRaftGate? Gate => group.IsEnabled ? gate : null;

    public RaftLifecycle Lifecycle => lifecycle;

    public bool IsReplica => group.IsReplica;

    public LogProgress Progress => group.Progress;

    public RaftMetrics? Metrics => RaftMetricsCollector.Collect(group, _held);

    public string? DiskError => group.DiskError;

    public bool CanEvict => !group.IsEnabled || gate.TakesWrites;

    public long LogBytes => lifecycle.Node?.Core.CachedBytes ?? 0;

    public bool HasMore => lifecycle.Node is { HasMore: true } || waits.HasReady;

    public TimeSpan? NextDeadline => lifecycle.TimeToStep;

    public bool CanShutDown => _stopsAt <= _state.RealNow && !waits.HasReady
        && (proxies.PendingCount == 0 || _stopsAt + DrainTimeout <= _state.RealNow)
        && (maintenance.IsDrained || _stopsAt + server.Configuration.Raft.MovingMilliseconds <= _state.RealNow);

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

    public void Consume(Effects effects)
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

        gate.Leadership!.Add(effects, _state.Now);
    }

    public void EndIteration()
    {
        waits.UnblockReady();
        if (!group.IsEnabled)
        {
            return;
        }

        announceLeader();
        _held.Hold();
        TryPropose();
        lifecycle.Step();

        // Release the replies of committed batches first, even if this node has just lost leadership.
        ReleaseCommitted();
        if (lifecycle.Node?.Leadership != gate.Leadership)
        {
            SetLeadership(lifecycle.Node?.Leadership);
        }

        var isProposed = TryPropose();
        if (largeRequests.TryPropose() || isProposed)
        {
            lifecycle.Node!.Flush(lifecycle.Node.Now);

            // With a leader lease, reads are confirmed immediately, so their replies can be released now.
            ReleaseCommitted();
        }

        if (transfer.IsInProgress)
        {
            transfer.Step(isIdle: gate.Leadership is { HasUnproposed: false } && _held is { Count: 0, HasCurrent: false });
        }

        gate.Step();
    }

    public bool FlushDeferred() => lifecycle.Node?.FlushDeferred() == true;

    public bool TryBeginShutdown()
    {
        if (_isStopping)
        {
            return false;
        }

        maintenance.BeginShutdown();
        if (!transfer.IsInProgress && (gate.Leadership is null || group.Members.VoterCount < 2 || !group.ReachesMajority))
        {
            _isStopping = !maintenance.IsDrained;
            _stopsAt = _isStopping ? _state.RealNow : null;
            return _isStopping;
        }

        _isStopping = true;
        transfer.BeginForShutdown(_ => _stopsAt = _state.RealNow + LeaderPropagationDelay);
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
        if (gate.Leadership is not { } leadership || (_held.Count >= MaxPendingBatches && !leadership.HasMembershipChange)
            || !(_held.HasCurrent || leadership.HasUnproposed))
        {
            return false;
        }

        if (leadership is { HasUnproposed: true, IsTransferring: true })
        {
            // A key expired during a leadership transfer. Hold the replies that could reveal the expiration until the next leader is known.
            return false;
        }

        _state.MinNow = Math.Max(_state.MinNow, _state.Now);
        var isProposed = leadership.TryProposeChanges();
        if (_held.HasCurrent)
        {
            var read = isProposed ? 0 : lifecycle.Node!.BeginRead(_held.NeedsLeaseOnly);
            _held.EndBatch(new CommitBarrier(leadership.ChangedIndex, read, leadership.Leases.Awaited));
        }

        // Assign log positions to ACL user changes now, so that they get the same position that their replies wait for.
        users.ApplyCommitted();
        return true;
    }

    private void ReleaseCommitted()
    {
        // Apply and persist committed ACL user changes before their replies are sent.
        users.Step();
        if (gate.Leadership is { } leadership)
        {
            _held.Release(leadership.Reached);
        }
    }

    /// <summary>Starts serving as leader for the given term, or stops serving if <paramref name="leadership"/> is null.</summary>
    private void SetLeadership(LeaderTerm? leadership)
    {
        gate.Leadership = leadership;
        _held.IsEnabled = leadership is not null;

        // A follower expires keys only through log entries, not by its own clock.
        _state.Role = _state.Role with { IsRaftFollower = leadership is null };
        if (leadership is not null)
        {
            server.Propagation.Subscribe(this);
            return;
        }

        server.Propagation.Unsubscribe(this);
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
