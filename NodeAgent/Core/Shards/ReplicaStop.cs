using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Delays the stop of a replica, so that a stop of all nodes leaves several complete copies.</summary>
internal static class ReplicaStop
{
    /// <summary>How long a stopping node waits to learn whether its primary is stopping too.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    /// <summary>How long a stopping node waits for a primary that is stopping too.</summary>
    public static readonly TimeSpan MaxLinger = Node.HandoverTimeout - Node.ReplyTimeout;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Keeps replicating while the primary is stopping too, and records whether this copy has all of its writes.</summary>
    public static async Task LingerAsync(Shard shard)
    {
        var node = shard.Node;
        var start = node.Now;

        // A former primary that has a successor misses writes from now on, like a replica that stops early.
        if (shard.Copy.Source == node.Name
            && shard.Voter.LiveTerms.Any(term => term.Shard == shard.Copy.Shard && term.Primary != node.Name))
        {
            shard.Ballots.LeftEarly = true;
            await shard.Ballots.SaveAsync();
        }

        while (shard.Copy is { IsLive: true, Shard: { } id } copy && copy.Source != node.Name && shard.Ballots[id].Primary is { } name
            && name != node.Name && node.IsServerRunning)
        {
            var primary = await node.Peers.AskAsync(name, node.CreateRequest());
            await shard.PollAsync();

            // If the primary didn't reply, the request may have been lost. Keep waiting as long as it has sent a heartbeat recently.
            var isRunning = primary is null
                ? shard.Voter.IsPrimaryPresent(id)
                : primary.Copy is { State: CopyState.Primary or CopyState.Candidate } or { Successor: not null };
            if (!isRunning || (primary?.Copy?.Term is { IsPaused: true } term && copy.Position >= term.LastWrite))
            {
                break;
            }

            if (node.Now - start > (primary is { IsStopping: false } ? Linger : MaxLinger))
            {
                shard.Ballots.LeftEarly = true;
                await shard.Ballots.SaveAsync();
                break;
            }

            await node.DelayAsync(PollInterval);
        }
    }
}
