using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Joining;
using RedisLib.Resp;
using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Does what operators do: adds and removes members, puts new ones where others were, hands the lead over, takes snapshots, sets clocks.</summary>
internal sealed class OperatorNemesis(Life life, NetworkNemesis network)
{
    private static readonly UInt128 Cluster = new(0x0123456789abcdef, 0x0123456789abcdef);

    private Random Random => life.Random;

    /// <summary>Hands the lead over, to some member or to whoever is furthest.</summary>
    public void Transfer()
    {
        if (life.Leader is { } leader)
        {
            string[] request = Random.Next(2) == 0 ? ["RAFT.TRANSFER_LEADER"] : ["RAFT.TRANSFER_LEADER", $"{SomeMember().Id}"];
            Ask(leader, request, _ => { });
        }
    }

    public void TakeSnapshot()
    {
        var running = life.Nodes.Where(node => node.IsRunning).ToArray();
        if (running.Length > 0)
        {
            Ask(running[Random.Next(running.Length)], ["RAFT.SNAPSHOT"], _ => { });
        }
    }

    /// <summary>Adds a member where there is none, or where one was that was removed, whether it knows that or not (J11).</summary>
    public void Add()
    {
        if (life.Leader is not { } leader || life.Nodes.Find(node => node is { Id: 0, IsUp: false } || IsRemoved(node, leader.Core!)) is not { } spare)
        {
            return;
        }

        spare.Replace();

        Ask(leader, ["RAFT.NODE", "ADD", "0", $"{spare.Name}:7000", spare.ClientAddress], reply =>
        {
            if (reply is { IsError: false } added && spare is { Id: 0, IsUp: false })
            {
                spare.Start();
                spare.Enter(new Joined((ulong)added.AsArray()[0].AsInt64(), Cluster, MemberSetCodec.Decode(added.AsArray()[2].AsBytes())));
            }
        });
    }

    /// <summary>Removes a member: the one whose disk is broken, if there is one, so that a majority of the rest is whole.</summary>
    public void Remove()
    {
        if (life.Leader is not { } leader || life.Members.VoterCount <= 3)
        {
            return;
        }

        Remove(leader, life.Nodes.Find(node => node.IsDamaged)?.Id ?? SomeMember().Id);
    }

    /// <summary>Replaces a member that will never be back: first another one comes, so that it is always three of whom one may fail.</summary>
    public void ReplaceLost()
    {
        if (life.Members.VoterCount > 3)
        {
            Remove();
        }
        else if (life.Members.VoterCount == life.Members.Members.Length)
        {
            Add();
        }
    }

    /// <summary>
    /// Cuts the leader and a minority off, and has it remove two of the others at once: an operator who takes them for dead (J3). It must not
    /// decide that with the rest, since the others elect a leader of their own.
    /// </summary>
    public void RemoveAcross()
    {
        if (life.Leader is not { } leader || life.Members.VoterCount <= 3)
        {
            return;
        }

        var others = life.Members.Members.Select(member => member.Id).Where(id => id != leader.Id && life.Members.IsVoter(id)).ToArray();
        Random.Shuffle(others);
        var cut = ((life.Members.VoterCount - 1) / 2) - 1;
        network.Split([leader.Id, .. others[..cut]]);
        Remove(leader, others[cut]);
        Remove(leader, others[cut + 1]);
    }

    /// <summary>Sets a clock wrong, by less than half an hour: answers to writes that are sent again are kept for an hour of the log's time.</summary>
    public void StepClock()
    {
        var clock = life.Nodes[Random.Next(life.Nodes.Count)].Clock;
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

    private void Remove(SimulatedNode leader, ulong id) => Ask(leader, ["RAFT.NODE", "REMOVE", $"{id}"], reply =>
    {
        if (reply is { IsError: false } && Random.Next(2) == 0)
        {
            life.Nodes.Find(node => node.Id == id)?.Replace();
        }
    });

    private static bool IsRemoved(SimulatedNode node, RaftMember leader) => leader.AreMembersCommitted && leader.Members.Retired.Contains(node.Id);

    private Member SomeMember() => life.Members.Members[Random.Next(life.Members.Members.Length)];

    private void Ask(SimulatedNode node, string[] request, Action<RespValue?> done)
    {
        life.Clients.Ask(node, Operation.Request(request), replies: 1, reply =>
        {
            life.Trace($"{node.Name} answers {string.Join(' ', request)}: {(reply is { } value ? Operation.TextOf(value) : "nothing")}");
            done(reply);
        });
    }
}
