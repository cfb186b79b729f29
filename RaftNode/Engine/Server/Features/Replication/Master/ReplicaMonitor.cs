using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Pings replicas, disconnects replicas that time out or fall too far behind, and frees the backlog when it is no longer used.
/// </summary>
internal sealed class ReplicaMonitor(
    ServerCore server, ReplicationHistory history, MasterSettings settings, ReplicaSettings link, ReplicaFeed feed)
{
    /// <summary>
    /// The interval between keepalives sent to a replica that is waiting for its snapshot. The replica's timeout is at least one second.
    /// </summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = server.Time;
    private long _pingedAt = server.Time.GetTimestamp();
    private long _usedAt = server.Time.GetTimestamp();
    private long _keepAliveAt;

    public void Tick()
    {
        var now = _time.GetTimestamp();
        if (feed.Replicas.Length > 0 || !feed.IsRecording)
        {
            _usedAt = now;
        }
        else if (settings.BacklogSeconds > 0 && SecondsSince(_usedAt) > settings.BacklogSeconds)
        {
            history.Discard();
        }

        Ping(now);
        var isKeepAliveDue = _time.GetElapsedTime(_keepAliveAt, now) >= KeepAliveInterval;
        _keepAliveAt = isKeepAliveDue ? now : _keepAliveAt;
        foreach (var replica in feed.Replicas)
        {
            replica.RecordActivity();
            if (replica.CanTimeOut && replica.IdleTime.TotalSeconds > link.TimeoutSeconds)
            {
                replica.Disconnect("the replica was unresponsive for longer than repl-timeout");
            }
            else if (isKeepAliveDue)
            {
                replica.SendKeepAlive();
            }
        }
    }

    /// <summary>
    /// Enforces the replica output buffer limits. A replica whose unsent data fits in the backlog is exempt, because it uses no extra
    /// memory.
    /// </summary>
    public void EndIteration()
    {
        foreach (var replica in feed.Replicas)
        {
            var limit = server.Settings.OutputLimits[ClientClass.Replica];
            var bytes = replica.Session.StreamBytes > settings.BacklogBytes && !replica.IsClosing ? replica.Session.StreamBytes : 0;
            replica.OverSoftLimitSince = limit.IsOverSoft(bytes) ? replica.OverSoftLimitSince ?? _time.GetTimestamp() : null;
            if (limit.IsOverHard(bytes) || (replica.OverSoftLimitSince is { } since && SecondsSince(since) > limit.SoftSeconds))
            {
                server.Statistics.OutputBufferDisconnections++;
                replica.Disconnect($"the replica is {bytes} bytes behind, which exceeds client-output-buffer-limit");
            }
        }
    }

    /// <summary>
    /// Sends the periodic PING to replicas. A Raft node that is partitioned from its group stops pinging, so that its replicas report the
    /// link as down.
    /// </summary>
    private void Ping(long now)
    {
        if (feed.Replicas.Length == 0)
        {
            _pingedAt = now;
        }
        else if (SecondsSince(_pingedAt) >= settings.PingSeconds && feed is { CanPing: true, IsCurrent: true })
        {
            _pingedAt = now;
            feed.Recorder.Ping();
        }
    }

    private double SecondsSince(long timestamp) => _time.GetElapsedTime(timestamp).TotalSeconds;
}
