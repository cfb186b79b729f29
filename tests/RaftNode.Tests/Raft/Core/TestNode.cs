using System.Text;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core;

/// <summary>A single Raft node that a test drives manually by delivering messages and advancing time. Its ID is 1 by default.</summary>
internal sealed class TestNode
{
    public const ulong Id = 1;

    /// <summary>
    /// Settings that start an election as soon as leader stickiness allows, and that replicate to all voters without delay.
    /// </summary>
    public static readonly RaftSettings FastSettings = new()
    {
        ElectionTimeoutMinimum = TimeSpan.FromMilliseconds(300),
        ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(600),
        SpareVoterDelay = TimeSpan.Zero,
    };

    public TestNode(int voters = 3, RecoveredState? recovered = null, RaftSettings? settings = null, int seed = 1, ulong id = Id)
    {
        recovered ??= RecoveredState.Bootstrap(Voters(voters));
        Raft = new RaftCore(id, settings ?? FastSettings, new Random(seed), NoDisk.Instance, recovered, Now);
        DrainEffects();
    }

    public RaftCore Raft { get; }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    /// <summary>Gets or sets a value indicating whether writes are reported as persisted immediately.</summary>
    public bool HasFastDisk { get; set; } = true;

    /// <summary>Gets the sequence number of the most recent disk write that the node requested.</summary>
    public long Written { get; private set; }

    /// <summary>Gets the messages that the node has sent and the test has not yet consumed.</summary>
    public List<RaftMessage> Sent { get; } = [];

    public List<ReadOutcome> Reads { get; } = [];

    public List<LogEntry> Committed { get; } = [];

    public List<ReceivedSnapshotChunk> ReceivedChunks { get; } = [];

    public List<SnapshotChunkRequest> ChunkRequests { get; } = [];

    public List<TransferResult> Transfers { get; } = [];

    /// <summary>Gets the most recent hard state that the node asked to persist.</summary>
    public HardState HardState { get; private set; }

    public static MemberSet Voters(int count) =>
        MemberSet.Create(Enumerable.Range(1, count).Select(id => Simulation.RaftGroup.Member((ulong)id, MemberRole.Voter)));

    public static LogEntry Entry(long term, long index, string payload = "") =>
        new(new LogPosition(term, index), EntryKind.Data, Encoding.UTF8.GetBytes(payload));

    /// <summary>Creates a recovered state whose log has the bootstrap entry, followed by one entry for each of the given terms.</summary>
    public static RecoveredState Log(int voters, long term, params long[] terms)
    {
        var bootstrap = RecoveredState.Bootstrap(Voters(voters));
        return bootstrap with
        {
            HardState = new HardState(term, 0, LogPosition.Origin),
            Entries = [.. bootstrap.Entries, .. terms.Select((entryTerm, offset) => Entry(entryTerm, offset + 2))],
        };
    }

    /// <summary>Creates a node and elects it leader with votes from a majority.</summary>
    public static TestNode CreateLeader(int voters = 3, RecoveredState? recovered = null, RaftSettings? settings = null)
    {
        var node = new TestNode(voters, recovered, settings);
        node.Campaign();
        for (var id = 2UL; id <= (ulong)((voters / 2) + 1); id++)
        {
            node.Receive(new VoteReply(id, Id, node.Raft.Term, IsGranted: true));
        }

        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        return node;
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
        DrainEffects();
    }

    public void Receive(RaftMessage message)
    {
        Raft.Receive(message, Now);
        DrainEffects();
    }

    /// <summary>Delivers a message and returns the reply, asserting that the node sent exactly one.</summary>
    public T Exchange<T>(RaftMessage message)
        where T : RaftMessage
    {
        Sent.Clear();
        Receive(message);
        return Assert.IsType<T>(Assert.Single(Sent));
    }

    public LogPosition Propose(string payload = "")
    {
        var proposal = Raft.Propose(Encoding.UTF8.GetBytes(payload));
        Assert.True(proposal.IsAccepted, $"{proposal.Error}");
        DrainEffects();
        return proposal.Position;
    }

    public void Read(long token, bool mayUseLease = false)
    {
        Raft.Read(token, mayUseLease, Now);
        DrainEffects();
    }

    /// <summary>Reports that all requested writes have been persisted.</summary>
    public void Persist()
    {
        Raft.ReportPersisted(Written);
        DrainEffects();
    }

    /// <summary>Delivers an append reply in which a follower acknowledges the log up to the given index.</summary>
    public void Acknowledge(ulong from, long index) =>
        Receive(new AppendReply(from, Id, Raft.Term, IsAccepted: true, index, LogPosition.Origin, IsRepairing: false));

    public void ReplyToHeartbeats(ulong from)
    {
        var round = Sent.OfType<HeartbeatRequest>().Where(request => request.To == from).Select(request => request.Round).DefaultIfEmpty()
            .Max();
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

    public void DrainEffects()
    {
        for (var effects = Raft.TakeEffects(); !effects.IsEmpty; effects = Raft.TakeEffects())
        {
            Sent.AddRange(effects.Messages);
            Reads.AddRange(effects.Reads);
            ReceivedChunks.AddRange(effects.ReceivedSnapshotChunks);
            ChunkRequests.AddRange(effects.SnapshotChunkRequests);
            Transfers.AddRange(effects.Transfer is { } end ? [end] : []);
            HardState = effects.HardState ?? HardState;
            Committed.AddRange(effects.Committed);
            if (effects.Committed.Count > 0)
            {
                Raft.ReportApplied(effects.Committed[^1].Index);
            }

            if (effects.Write > 0)
            {
                Written = effects.Write;
                if (HasFastDisk)
                {
                    Raft.ReportPersisted(Written);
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
