using Microsoft.Extensions.Logging;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Delays the shutdown of a standalone master until its replicas have caught up or the timeout expires.</summary>
internal sealed class ReplicaDrain(
    StoreState state, TimeProvider time, ILogger log, MasterSettings settings, ReplicaFeed feed, MasterGuard guard) : IReplicaDrain
{
    private long _startedAt;

    public bool IsComplete => !Lagging.Any() || time.GetElapsedTime(_startedAt).TotalSeconds >= settings.ShutdownSeconds;

    private IEnumerable<AttachedReplica> Lagging =>
        feed.Replicas.Where(one => feed.IsRecording && one.IsBehind(feed.Recorder.ChangedOffset));

    public bool TryBegin()
    {
        _startedAt = time.GetTimestamp();
        if (IsComplete)
        {
            return false;
        }

        if (feed.CanPing)
        {
            feed.Recorder.RequestAcknowledgements();
        }

        log.AwaitingReplicas(settings.ShutdownSeconds);
        state.IsDraining = true;
        guard.Update();
        return true;
    }

    public void Abort()
    {
        log.ShutdownAborted();
        state.IsDraining = false;
        guard.Update();
    }

    public void LogLagging()
    {
        foreach (var replica in Lagging)
        {
            log.ReplicaLeftBehind(replica.Name);
        }
    }
}
