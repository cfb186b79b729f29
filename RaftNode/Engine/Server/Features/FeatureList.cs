using RaftNode.Backups.Stores;
using RaftNode.Server.Features.Acl;
using RaftNode.Server.Features.Backup;
using RaftNode.Server.Features.ClientCaching;
using RaftNode.Server.Features.Clients;
using RaftNode.Server.Features.Config;
using RaftNode.Server.Features.Debugging;
using RaftNode.Server.Features.Info;
using RaftNode.Server.Features.KeyTransfer;
using RaftNode.Server.Features.Latency;
using RaftNode.Server.Features.Lolwut;
using RaftNode.Server.Features.Memory;
using RaftNode.Server.Features.Monitor;
using RaftNode.Server.Features.Persistence;
using RaftNode.Server.Features.PubSub;
using RaftNode.Server.Features.Raft;
using RaftNode.Server.Features.Replication;
using RaftNode.Server.Features.Scripts;
using RaftNode.Server.Features.Slowlog;
using RaftNode.Server.Features.Streams;
using RaftNode.Server.Features.Tls;
using RaftNode.Server.Features.Tracing;
using RaftNode.Server.Features.Transactions;

namespace RaftNode.Server.Features;

/// <summary>Lists all features of the server.</summary>
internal static class FeatureList
{
    /// <summary>
    /// Creates the features for one server. The order determines both the startup order and the order in which their guards check commands.
    /// </summary>
    public static IReadOnlyList<Feature> Create(CloudStoreFactory? cloudStores) =>
    [
        new AclFeature(),
        new ClientsFeature(),
        new PersistenceFeature(),
        new BackupFeature(cloudStores),
        new RaftFeature(),
        new MemoryFeature(),
        new ReplicationFeature(),
        new KeyTransferFeature(),
        new PubSubFeature(),
        new TransactionsFeature(),
        new ScriptsFeature(),
        new MonitorFeature(),
        new SlowlogFeature(),
        new LatencyFeature(),
        new TracingFeature(),
        new InfoFeature(),
        new ClientCachingFeature(),
        new TlsFeature(),
        new ConfigFeature(),
        new DebuggingFeature(),
        new StreamClaimsFeature(),
        new LolwutFeature(),
    ];
}
