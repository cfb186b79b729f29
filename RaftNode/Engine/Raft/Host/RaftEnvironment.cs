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
internal sealed class RaftEnvironment(INetwork network, IPoller poller, TimeProvider time, ILogger log) : IRaftEnvironment
{
    private int _running;

    /// <summary>Gets a value indicating whether all work started by <see cref="RunInBackground"/> has completed.</summary>
    public bool IsIdle => Volatile.Read(ref _running) == 0;

    public LogLimits LogLimits => LogLimits.Default;

    public RaftSettings CoreLimits { get; } = new();

    public IDisk OpenDisk(string directory) =>
        new DirectoryDisk(
            directory, DirectoryDisk.LockTimeout, error => log.FolderAwaited(directory, DirectoryDisk.LockTimeout.TotalSeconds, error));

    public IRaftLogWriter BeginLog(RecoveredLog recovered) => new RaftLogWriter(recovered, time, poller.Wake);

    public IPeers OpenPeers(LogIdentity identity, NodeEndpoints endpoints, string secret, PeerInbox inbox)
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

    public IStateMachine Wrap(IStateMachine data) => data;

    public int NextSeed() => RandomNumberGenerator.GetInt32(int.MaxValue);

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
