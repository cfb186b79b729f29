using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace Simulation.Mutants;

/// <summary>A faulty Raft log that alters writes or reports them as durable too early.</summary>
/// <param name="log">The underlying log.</param>
/// <param name="change">The function that alters each write.</param>
/// <param name="eager">The flush reasons for which all pending writes are immediately reported as durable.</param>
internal sealed class MutantLog(IRaftLogWriter log, Func<LogWrite, LogWrite> change, FlushMode[] eager) : IRaftLogWriter
{
    /// <summary>The leader performs only one in this many flushes for clients and skips the rest.</summary>
    private const int FlushInterval = 50;

    private long _posted;
    private long _claimed;
    private int _skipped;

    public long Durable => Math.Max(_claimed, log.Durable);

    public DiskException? Error => log.Error;

    public long PendingBytes => log.PendingBytes;

    public LogStatistics Statistics => log.Statistics;

    public void Post(LogWrite write)
    {
        _posted = write.Number;
        log.Post(change(write));
    }

    public void Flush(FlushMode mode)
    {
        if (eager.Contains(mode))
        {
            _claimed = _posted;
            if (mode == FlushMode.Clients && ++_skipped % FlushInterval != 0)
            {
                return;
            }
        }

        log.Flush(mode);
    }

    public void PostCompact(long index) => log.PostCompact(index);

    public void Dispose() => log.Dispose();
}

/// <summary>A faulty peer transport that alters outgoing messages or forges replies to them.</summary>
/// <param name="peers">The underlying transport.</param>
/// <param name="change">The function that alters each message.</param>
/// <param name="forgeReply">The callback that receives each message and may forge an immediate reply.</param>
internal sealed class MutantPeers(IPeers peers, Func<RaftMessage, RaftMessage> change, Action<RaftMessage> forgeReply) : IPeers
{
    public TimeSpan? NextDeadline => peers.NextDeadline;

    public IReadOnlyList<PeerStatistics> Statistics => peers.Statistics;

    public string? PermanentError => peers.PermanentError;

    public bool IsConnected(ulong id) => peers.IsConnected(id);

    public void SetMembers(MemberSet members, bool areLatest) => peers.SetMembers(members, areLatest);

    public void AddAlternateAddress(ulong id, HostAndPort address) => peers.AddAlternateAddress(id, address);

    public void Send(RaftMessage message)
    {
        peers.Send(change(message));
        forgeReply(message);
    }

    public void Ready(int token, Readiness readiness, TimeSpan now) => peers.Ready(token, readiness, now);

    public void Advance(TimeSpan now) => peers.Advance(now);

    public void Flush(TimeSpan now) => peers.Flush(now);

    public void Dispose() => peers.Dispose();
}
