using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace Simulation.Mutants;

/// <summary>A log that writes something else than it is given, or tells too early that it has.</summary>
/// <param name="log">The log.</param>
/// <param name="change">Makes the write that takes its place.</param>
/// <param name="eager">The needs for which all that was posted counts as written.</param>
internal sealed class WrongLog(IGroupLog log, Func<LogWrite, LogWrite> change, DiskNeed[] eager) : IGroupLog
{
    /// <summary>The number of times in a row that a leader has something better to do than to write.</summary>
    private const int MostPutOff = 50;

    private long _posted;
    private long _claimed;
    private int _putOff;

    public long Durable => Math.Max(_claimed, log.Durable);

    public DiskException? Problem => log.Problem;

    public long PendingBytes => log.PendingBytes;

    public LogStatistics Statistics => log.Statistics;

    public void Post(LogWrite write)
    {
        _posted = write.Number;
        log.Post(change(write));
    }

    public void Flush(DiskNeed need)
    {
        if (eager.Contains(need))
        {
            _claimed = _posted;
            if (need == DiskNeed.Clients && ++_putOff % MostPutOff != 0)
            {
                return;
            }
        }

        log.Flush(need);
    }

    public void PostCompact(long index) => log.PostCompact(index);

    public void Dispose() => log.Dispose();
}

/// <summary>A way to the others on which messages change, or are answered by nobody.</summary>
/// <param name="peers">The way.</param>
/// <param name="change">Makes the message that takes its place.</param>
/// <param name="answer">Is handed each message, and may answer it at once.</param>
internal sealed class WrongPeers(IPeers peers, Func<RaftMessage, RaftMessage> change, Action<RaftMessage> answer) : IPeers
{
    public TimeSpan? NextDeadline => peers.NextDeadline;

    public IReadOnlyList<PeerStatistics> Statistics => peers.Statistics;

    public int OldestVersion => peers.OldestVersion;

    public void RequireVersion(int version) => peers.RequireVersion(version);

    public string? Exclusion => peers.Exclusion;

    public bool IsConnected(ulong id) => peers.IsConnected(id);

    public void SetMembers(MemberSet members, bool areLatest) => peers.SetMembers(members, areLatest);

    public void MayBeAt(ulong id, HostAndPort address) => peers.MayBeAt(id, address);

    public void Send(RaftMessage message)
    {
        peers.Send(change(message));
        answer(message);
    }

    public void Ready(int token, Readiness readiness, TimeSpan now) => peers.Ready(token, readiness, now);

    public void Advance(TimeSpan now) => peers.Advance(now);

    public void Flush(TimeSpan now) => peers.Flush(now);

    public void Dispose() => peers.Dispose();
}
