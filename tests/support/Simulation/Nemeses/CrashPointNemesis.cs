using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Crashes servers between two Raft messages, so that earlier messages are delivered and later ones are never sent.</summary>
internal sealed class CrashPointNemesis(Simulator simulator)
{
    /// <summary>
    /// The percentage of pre-vote requests to drop between rival nodes. It is below 100 so that an election that needs both nodes can still
    /// finish.
    /// </summary>
    private const int RivalLossPercent = 80;

    private readonly HashSet<SimulatedNode> _dying = [];

    private Random Random => simulator.Random;

    /// <summary>
    /// Gets the percentage of nodes that crash right after granting a vote. They restart during the same election, which verifies that the
    /// vote was persisted (scenario B9).
    /// </summary>
    public int VoterPercent { get; init; }

    /// <summary>
    /// Gets the probability, in percent, that a new leader crashes on each append request before it has committed an entry. This leaves
    /// entries from earlier terms uncommitted, as in figure 8 of the Raft paper.
    /// </summary>
    public int LeaderPercent { get; init; }

    /// <summary>Starts intercepting Raft messages.</summary>
    public void Begin() => simulator.Network.Filter = message =>
    {
        if (simulator.Nodes.Find(node => node.Id == message.From) is not { } sender)
        {
            return true;
        }

        if (message is PreVoteRequest && VoterPercent > 0 && AreRivals(message) && Random.Next(100) < RivalLossPercent)
        {
            return false;
        }

        if (!_dying.Contains(sender))
        {
            if (message is VoteReply { IsGranted: true } && Random.Next(100) < VoterPercent)
            {
                Crash(sender, TimeSpan.Zero, restartWithin: TimeSpan.FromMilliseconds(2));
                return true;
            }

            if (message is AppendRequest && sender.Core is { Role: RaftRole.Leader, IsEstablishedLeader: false }
                && Random.Next(100) < LeaderPercent)
            {
                // Delay the crash slightly so that entries the leader hasn't sent can still reach its disk.
                Crash(sender, TimeSpan.FromMilliseconds(4), restartWithin: 3 * simulator.ElectionTime);
            }
        }

        return !_dying.Contains(sender);
    };

    /// <summary>Stops intercepting messages and crashing nodes.</summary>
    public void Stop() => simulator.Network.Filter = _ => true;

    /// <summary>
    /// Determines whether two nodes should miss each other's pre-vote requests, which applies to a different third of the pairs in each
    /// term.
    /// </summary>
    /// <remarks>
    /// Pre-candidates that hear from each other agree on one candidate, but detecting a lost vote requires two candidates in the same term.
    /// </remarks>
    private static bool AreRivals(RaftMessage message) => ((long)(message.From + message.To) + message.Term) % 3 == 0;

    private void Crash(SimulatedNode node, TimeSpan within, TimeSpan restartWithin)
    {
        _dying.Add(node);
        simulator.Scheduler.Schedule(within * Random.NextDouble(), () =>
        {
            simulator.Trace($"{node.Name} crashes between two messages");
            node.Crash(losesPower: Random.Next(2) == 0);
            _dying.Remove(node);
        });
        simulator.Scheduler.Schedule(within + (restartWithin * Random.NextDouble()), node.Restart);
    }
}
