using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Joining;
using RedisLib.Resp;
using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>
/// Simulates operator actions: adding, removing and replacing nodes, transferring leadership, taking snapshots and changing clocks.
/// </summary>
internal sealed class OperatorNemesis(Simulator simulator, NetworkNemesis network)
{
    private static readonly UInt128 Cluster = new(0x0123456789abcdef, 0x0123456789abcdef);

    private Random Random => simulator.Random;

    /// <summary>Transfers leadership to either a random node or the most up-to-date follower.</summary>
    public void Transfer()
    {
        if (simulator.Leader is { } leader)
        {
            string[] request = Random.Next(2) == 0 ? ["RAFT.TRANSFER_LEADER"] : ["RAFT.TRANSFER_LEADER", $"{PickMember().Id}"];
            Send(leader, request, _ => { });
        }
    }

    public void TakeSnapshot()
    {
        var running = simulator.Nodes.Where(node => node.IsRunning).ToArray();
        if (running.Length > 0)
        {
            Send(running[Random.Next(running.Length)], ["RAFT.SNAPSHOT"], _ => { });
        }
    }

    /// <summary>
    /// Adds a node at an unused address or at the address of a removed node, even if that node doesn't know it was removed (scenario J11).
    /// </summary>
    public void Add()
    {
        if (simulator.Leader is not { } leader
            || simulator.Nodes.Find(node => node is { Id: 0, IsUp: false } || IsRemoved(node, leader.Core!)) is not { } spare)
        {
            return;
        }

        spare.Replace();

        Send(leader, ["RAFT.NODE", "ADD", "0", $"{spare.Name}:7000", spare.ClientAddress], reply =>
        {
            if (reply is { IsError: false } added && spare is { Id: 0, IsUp: false })
            {
                spare.Start();
                spare.Enter(
                    new JoinReply((ulong)added.AsArray()[0].AsInt64(), Cluster, MemberSetCodec.Decode(added.AsArray()[2].AsBytes())));
            }
        });
    }

    /// <summary>
    /// Removes a node from the group. A node with a corrupted disk is preferred, so that a majority of the remaining nodes is healthy.
    /// </summary>
    public void Remove()
    {
        if (simulator.Leader is not { } leader || simulator.Members.VoterCount <= 3)
        {
            return;
        }

        Remove(leader, simulator.Nodes.Find(node => node.IsDamaged)?.Id ?? PickMember().Id);
    }

    /// <summary>
    /// Performs the next step of replacing a permanently failed node. The new node is added first so that the group never has fewer than
    /// three voters.
    /// </summary>
    public void ReplaceLost()
    {
        if (simulator.Members.VoterCount > 3)
        {
            Remove();
        }
        else if (simulator.Members.VoterCount == simulator.Members.Members.Length)
        {
            Add();
        }
    }

    /// <summary>
    /// Partitions the leader into a minority and asks it to remove two nodes on the other side at once (scenario J3). The leader must not
    /// commit these changes with its minority, because the majority elects its own leader.
    /// </summary>
    public void RemoveAcrossPartition()
    {
        if (simulator.Leader is not { } leader || simulator.Members.VoterCount <= 3)
        {
            return;
        }

        var others = simulator.Members.Members.Select(member => member.Id).Where(id => id != leader.Id && simulator.Members.IsVoter(id))
            .ToArray();
        Random.Shuffle(others);
        var cut = ((simulator.Members.VoterCount - 1) / 2) - 1;
        network.Split([leader.Id, .. others[..cut]]);
        Remove(leader, others[cut]);
        Remove(leader, others[cut + 1]);
    }

    /// <summary>
    /// Makes a random node's wall clock jump or drift. Jumps are under 30 minutes, because replies for deduplicating retries are kept for
    /// one hour of log time.
    /// </summary>
    public void StepClock()
    {
        var clock = simulator.Nodes[Random.Next(simulator.Nodes.Count)].Clock;
        if (Random.Next(2) == 0)
        {
            clock.Correct();
            clock.Step(TimeSpan.FromSeconds((Random.NextDouble() - 0.5) * 3000 / Math.Pow(10, Random.Next(4))));
        }
        else
        {
            clock.Drift(Random.NextDouble() * 10);
        }
    }

    private void Remove(SimulatedNode leader, ulong id) => Send(leader, ["RAFT.NODE", "REMOVE", $"{id}"], reply =>
    {
        if (reply is { IsError: false } && Random.Next(2) == 0)
        {
            simulator.Nodes.Find(node => node.Id == id)?.Replace();
        }
    });

    private static bool IsRemoved(SimulatedNode node, RaftCore leader) =>
        leader.AreMembersCommitted && leader.Members.Retired.Contains(node.Id);

    private Member PickMember() => simulator.Members.Members[Random.Next(simulator.Members.Members.Length)];

    private void Send(SimulatedNode node, string[] request, Action<RespValue?> done)
    {
        simulator.Clients.Send(node, Operation.Request(request), replies: 1, reply =>
        {
            simulator.Trace(
                $"{node.Name} replies to {string.Join(' ', request)}: {(reply is { } value ? Operation.FormatReply(value) : "nothing")}");
            done(reply);
        });
    }
}
