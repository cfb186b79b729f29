using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Raft.Core;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host;

/// <summary>The production environment of a Raft node, which uses the real file system, sockets and threads.</summary>
internal sealed class GroupEnvironment(INetwork network, IPoller poller, TimeProvider time, ILogger log) : IGroupEnvironment
{
    private int _running;

    /// <summary>Gets a value indicating whether all work started by <see cref="RunInBackground"/> has completed.</summary>
    public bool IsIdle => Volatile.Read(ref _running) == 0;

    public LogLimits LogLimits => LogLimits.Default;

    public RaftSettings CoreLimits { get; } = new();

    public IDisk OpenDisk(string folder) =>
        new FolderDisk(folder, FolderDisk.Patience, problem => log.FolderAwaited(folder, FolderDisk.Patience.TotalSeconds, problem));

    public IGroupLog BeginLog(RecoveredLog recovered) => new GroupLogWriter(recovered, time, poller.Wake);

    public IPeers OpenPeers(LogIdentity identity, MemberEndpoints endpoints, string secret, PeerInbox inbox)
    {
        var settings = new TransportSettings
        {
            Cluster = identity.Cluster,
            Id = identity.MemberId,
            Secret = Encoding.UTF8.GetBytes(secret),
            Tls = endpoints.Tls,
            Ports = endpoints.Ports,
        };
        var transport = new PeerTransport(settings, network, poller, inbox, log);
        try
        {
            foreach (var endpoint in endpoints.Listen)
            {
                transport.Listeners.Listen(endpoint);
            }
        }
        catch
        {
            transport.Dispose();
            throw;
        }

        return transport;
    }

    public IGroupData Around(IGroupData data) => data;

    public int Draw() => RandomNumberGenerator.GetInt32(int.MaxValue);

    public void Wake() => poller.Wake();

    public void RunInBackground(Action action)
    {
        Interlocked.Increment(ref _running);
        ThreadPool.QueueUserWorkItem(_ =>
        {
            action();
            Interlocked.Decrement(ref _running);
            Wake();
        });
    }
}
