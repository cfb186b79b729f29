using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>The wait of a single master for its replicas before it ends.</summary>
internal sealed class ReplicaDrain(ServerContext server, MasterSettings settings, ReplicaFeed feed, MasterGuard guard) : IReplicaDrain
{
    private long _begunAt;

    public bool IsOver => !Lagging.Any() || server.Time.GetElapsedTime(_begunAt).TotalSeconds >= settings.ShutdownSeconds;

    private IEnumerable<AttachedReplica> Lagging => feed.Replicas.Where(one => feed.IsRecording && one.Owes(feed.Recorder.ChangedOffset));

    public bool TryBegin()
    {
        _begunAt = server.Time.GetTimestamp();
        if (IsOver)
        {
            return false;
        }

        if (feed.MayPrompt)
        {
            feed.Recorder.RequestAcknowledgements();
        }

        server.Log.AwaitingReplicas(settings.ShutdownSeconds);
        server.State.IsDraining = true;
        guard.Update();
        return true;
    }

    public void Abort()
    {
        server.Log.ShutdownAborted();
        server.State.IsDraining = false;
        guard.Update();
    }

    public void LogLagging()
    {
        foreach (var replica in Lagging)
        {
            server.Log.ReplicaLeftBehind(replica.Name);
        }
    }
}
