using RaftNode.Commands.Streams;

namespace RaftNode.Server.Features.Streams;

/// <summary>Wakes clients that are blocked in XREADGROUP CLAIM when a pending entry has been released or has become idle.</summary>
internal sealed class StreamClaimsFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) => new() { Tick = () => Wake(server) };

    private static void Wake(ServerContext server)
    {
        // Claiming entries is a write, so skip it while writes are paused or this node isn't the leader.
        if (server.Blocked.Count == 0 || server.State is not { MayChange: true, AwaitsReplicas: false } || !server.Services.Raft.CanEvict)
        {
            return;
        }

        foreach (var client in server.Blocked.All.Where(static client => ClaimWait.IsClaim(client.Request)))
        {
            foreach (var (queue, node) in client.QueueNodes)
            {
                // Check only the first client in each wait queue, because signaling the key applies to the whole queue.
                var key = queue.Key;
                if (node.Previous is null && ClaimWait.CanClaim(client.Request, key.Keyspace.Inspect(key.Name), server.State))
                {
                    server.Blocked.KeyChanged(key.Keyspace, key.Name);
                }
            }
        }
    }
}
