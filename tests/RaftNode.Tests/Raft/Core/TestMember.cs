using System.Text;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core;

/// <summary>A single Raft node that a test drives manually by delivering messages and advancing time. Its ID is 1 by default.</summary>
internal sealed class TestMember
{
    public const ulong Id = 1;

    /// <summary>
    /// Settings that start an election as soon as leader stickiness allows, and that replicate to all voters without delay.
    /// </summary>
    public static readonly RaftSettings Impatient = new()
    {
        ElectionTimeoutMinimum = TimeSpan.FromMilliseconds(300),
        ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(600),
        SpareVoterDelay = TimeSpan.Zero,
    };

    public TestMember(int voters = 3, RecoveredState? recovered = null, RaftSettings? settings = null, int seed = 1, ulong id = Id)
    {
        recovered ??= RecoveredState.Founding(Voters(voters));
        Raft = new RaftMember(id, settings ?? Impatient, new Random(seed), NoDisk.Instance, recovered, Now);
        Take();
    }

    public RaftMember Raft { get; }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    /// <summary>Gets or sets a value indicating whether writes are reported as persisted immediately.</summary>
    public bool HasFastDisk { get; set; } = true;

    /// <summary>Gets the sequence number of the most recent disk write that the node requested.</summary>
    public long Written { get; private set; }

    /// <summary>Gets the messages that the node has sent and the test has not yet consumed.</summary>
    public List<RaftMessage> Sent { get; } = [];

    public List<ReadOutcome> Reads { get; } = [];

    public List<LogEntry> Committed { get; } = [];

    public List<SnapshotPartReceived> Parts { get; } = [];

    public List<SnapshotPartWanted> Wanted { get; } = [];

    public List<TransferEnd> Transfers { get; } = [];

    /// <summary>Gets the most recent hard state that the node asked to persist.</summary>
    public HardState HardState { get; private set; }

    public static MemberSet Voters(int count) =>
        MemberSet.Of(Enumerable.Range(1, count).Select(id => Simulation.RaftGroup.Member((ulong)id, MemberRole.Voter)));

    public static LogEntry Entry(long term, long index, string payload = "") =>
        new(new LogPosition(term, index), EntryKind.Data, Encoding.UTF8.GetBytes(payload));

    /// <summary>Creates a recovered state whose log has the bootstrap entry, followed by one entry for each of the given terms.</summary>
    public static RecoveredState Log(int voters, long term, params long[] terms)
    {
        var founding = RecoveredState.Founding(Voters(voters));
        return founding with
        {
            HardState = new HardState(term, 0, LogPosition.Origin),
            Entries = [.. founding.Entries, .. terms.Select((entryTerm, place) => Entry(entryTerm, place + 2))],
        };
    }

    /// <summary>Creates a node and elects it leader with votes from a majority.</summary>
    public static TestMember Leading(int voters = 3, RecoveredState? recovered = null, RaftSettings? settings = null)
    {
        var member = new TestMember(voters, recovered, settings);
        member.Campaign();
        for (var id = 2UL; id <= (ulong)((voters / 2) + 1); id++)
        {
            member.Receive(new VoteReply(id, Id, member.Raft.Term, IsGranted: true));
        }

        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        return member;
    }

    /// <summary>Waits for the election timeout and grants pre-votes until the node becomes a candidate.</summary>
    public void Campaign()
    {
        Wait(700);
        for (var id = 2UL; Raft.Role == RaftRole.PreCandidate; id++)
        {
            Receive(new PreVoteReply(id, Id, Raft.Term + 1, IsGranted: true));
        }
    }

    public void Wait(double milliseconds)
    {
        Now += TimeSpan.FromMilliseconds(milliseconds);
        Raft.Tick(Now);
        Take();
    }

    public void Receive(RaftMessage message)
    {
        Raft.Receive(message, Now);
        Take();
    }

    /// <summary>Delivers a message and returns the reply, asserting that the node sent exactly one.</summary>
    public T Ask<T>(RaftMessage message)
        where T : RaftMessage
    {
        Sent.Clear();
        Receive(message);
        return Assert.IsType<T>(Assert.Single(Sent));
    }

    public LogPosition Propose(string payload = "")
    {
        var proposal = Raft.Propose(Encoding.UTF8.GetBytes(payload));
        Assert.True(proposal.IsAccepted, $"{proposal.Refusal}");
        Take();
        return proposal.Position;
    }

    public void Read(long token, bool mayUseLease = false)
    {
        Raft.Read(token, mayUseLease, Now);
        Take();
    }

    /// <summary>Reports that all requested writes have been persisted.</summary>
    public void Persist()
    {
        Raft.Persisted(Written);
        Take();
    }

    /// <summary>Delivers an append reply in which a follower acknowledges the log up to the given index.</summary>
    public void Acknowledge(ulong from, long index) =>
        Receive(new AppendReply(from, Id, Raft.Term, IsAccepted: true, index, LogPosition.Origin, IsRepairing: false));

    public void AnswerHeartbeats(ulong from)
    {
        var round = Sent.OfType<HeartbeatRequest>().Where(request => request.To == from).Select(request => request.Round).DefaultIfEmpty().Max();
        Receive(new HeartbeatReply(from, Id, Raft.Term, round));
    }

    /// <summary>Removes and returns the sent messages of the given type.</summary>
    public T[] TakeSent<T>()
        where T : RaftMessage
    {
        T[] sent = [.. Sent.OfType<T>()];
        Sent.RemoveAll(message => message is T);
        return sent;
    }

    public void Take()
    {
        for (var effects = Raft.TakeEffects(); !effects.IsEmpty; effects = Raft.TakeEffects())
        {
            Sent.AddRange(effects.Messages);
            Reads.AddRange(effects.Reads);
            Parts.AddRange(effects.SnapshotPartsReceived);
            Wanted.AddRange(effects.SnapshotPartsWanted);
            Transfers.AddRange(effects.Transfer is { } end ? [end] : []);
            HardState = effects.HardState ?? HardState;
            Committed.AddRange(effects.Committed);
            if (effects.Committed.Count > 0)
            {
                Raft.NoteApplied(effects.Committed[^1].Index);
            }

            if (effects.Write > 0)
            {
                Written = effects.Write;
                if (HasFastDisk)
                {
                    Raft.Persisted(Written);
                }
            }
        }
    }

    private sealed class NoDisk : ILogReader
    {
        public static NoDisk Instance { get; } = new();

        public bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries) => false;
    }
}
