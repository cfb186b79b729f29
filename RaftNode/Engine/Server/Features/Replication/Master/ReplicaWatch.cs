using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Pings replicas, disconnects those that are silent or too far behind, and ends a backlog that is not used.</summary>
internal sealed class ReplicaWatch(
    ServerCore server, ReplicationHistory history, MasterSettings settings, ReplicaSettings link, ReplicaFeed feed)
{
    /// <summary>A replica that waits for its snapshot hears of the master so often. Its own timeout is a second at least.</summary>
    private static readonly TimeSpan ReassuringPeriod = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = server.Time;
    private long _pingedAt = server.Time.GetTimestamp();
    private long _usedAt = server.Time.GetTimestamp();
    private long _reassuredAt;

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
        var reassures = _time.GetElapsedTime(_reassuredAt, now) >= ReassuringPeriod;
        _reassuredAt = reassures ? now : _reassuredAt;
        foreach (var replica in feed.Replicas)
        {
            replica.Listen();
            if (replica.OwesSignOfLife && replica.Silence.TotalSeconds > link.TimeoutSeconds)
            {
                replica.Disconnect("it has been silent for longer than repl-timeout");
            }
            else if (reassures)
            {
                replica.Reassure();
            }
        }
    }

    /// <summary>Enforces the output limits. Bytes that the backlog keeps anyway take no further memory, and break no limit.</summary>
    public void EndRound()
    {
        foreach (var replica in feed.Replicas)
        {
            var limit = server.Settings.OutputLimits[ClientClass.Replica];
            var bytes = replica.Session.StreamBytes > settings.BacklogBytes && !replica.IsEnded ? replica.Session.StreamBytes : 0;
            replica.OverSoftLimitSince = limit.IsOverSoft(bytes) ? replica.OverSoftLimitSince ?? _time.GetTimestamp() : null;
            if (limit.IsOverHard(bytes) || (replica.OverSoftLimitSince is { } since && SecondsSince(since) > limit.SoftSeconds))
            {
                server.Statistics.OutputBufferDisconnections++;
                replica.Disconnect($"it is {bytes} bytes behind, which is more than client-output-buffer-limit allows a replica");
            }
        }
    }

    /// <summary>A member that is cut off from its group sends no pings, so that its replicas report their links as down.</summary>
    private void Ping(long now)
    {
        if (feed.Replicas.Length == 0)
        {
            _pingedAt = now;
        }
        else if (SecondsSince(_pingedAt) >= settings.PingSeconds && feed is { MayPrompt: true, IsCurrent: true })
        {
            _pingedAt = now;
            feed.Recorder.Ping();
        }
    }

    private double SecondsSince(long timestamp) => _time.GetElapsedTime(timestamp).TotalSeconds;
}
