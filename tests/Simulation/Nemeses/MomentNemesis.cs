using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Has servers die between two messages: what they have said before was heard, and what comes after it never leaves.</summary>
internal sealed class MomentNemesis(Life life)
{
    /// <summary>Not all pre-votes between rivals are lost, so that an election that needs both still ends.</summary>
    private const int RivalLossPercent = 80;

    private readonly HashSet<SimulatedNode> _dying = [];

    private Random Random => life.Random;

    /// <summary>The percentage of those who have just voted that die. They are back while others still ask for votes: theirs has to be on the disk (B9).</summary>
    public int VoterPercent { get; init; }

    /// <summary>
    /// The percentage of a new leader's messages that are its last before the group has its log. What earlier leaders left is not decided then, and one
    /// of those may be the next (Raft paper, figure 8).
    /// </summary>
    public int LeaderPercent { get; init; }

    /// <summary>Watches all messages from now on.</summary>
    public void Begin() => life.Network.Filter = message =>
    {
        if (life.Nodes.Find(node => node.Id == message.From) is not { } sender)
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
                Die(sender, TimeSpan.Zero, isBackWithin: TimeSpan.FromMilliseconds(2));
                return true;
            }

            if (message is AppendRequest && sender.Core is { Role: RaftRole.Leader, IsEstablishedLeader: false } && Random.Next(100) < LeaderPercent)
            {
                // Its disk may still get what it has not told anybody.
                Die(sender, TimeSpan.FromMilliseconds(4), isBackWithin: 3 * life.ElectionTime);
            }
        }

        return !_dying.Contains(sender);
    };

    /// <summary>Lets all live.</summary>
    public void Rest() => life.Network.Filter = _ => true;

    /// <summary>
    /// Whether two members miss each other's pre-votes: a third of the pairs do, other ones in each term. Pre-candidates that meet settle
    /// the election, but only two candidates of one term can show a lost vote.
    /// </summary>
    private static bool AreRivals(RaftMessage message) => ((long)(message.From + message.To) + message.Term) % 3 == 0;

    private void Die(SimulatedNode node, TimeSpan within, TimeSpan isBackWithin)
    {
        _dying.Add(node);
        life.Agenda.In(within * Random.NextDouble(), () =>
        {
            life.Trace($"{node.Name} dies between two messages");
            node.Crash(losesPower: Random.Next(2) == 0);
            _dying.Remove(node);
        });
        life.Agenda.In(within + (isBackWithin * Random.NextDouble()), node.StartAgain);
    }
}
