using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Replication.Import;
using RaftNode.Server.Features.Replication.Master;
using RaftNode.Server.Features.Replication.Replica;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication;

/// <summary>The server feature that implements the Redis replication protocol, both as a replica and as a master.</summary>
internal sealed class ReplicationFeature : Feature
{
    private readonly ReplicaSettings _settings = new();
    private readonly MasterSettings _masterSettings = new();
    private readonly ImportSettings _importSettings = new();
    private Action? _applyRules;

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        [.. ReplicaSettingDefinitions.Create(
            _settings, () => _applyRules?.Invoke()), .. _masterSettings.GetDefinitions(configuration), _importSettings.Definition];

    public override FeatureParts Attach(ServerContext server)
    {
        var history = new ReplicationHistory();

        // A Raft group replicates from a master only for migration, so it protects its data by default. A standalone replica must keep
        // following a restarted master, as in Redis.
        _settings.ProtectsData ??= server.Configuration.Raft.IsEnabled;
        if (server.Configuration.Raft.IsEnabled)
        {
            return _settings.Master is null
                ? new RaftImport(server, _settings, _importSettings, history.Discard).Parts with
                {
                    AdditionalParts = [MasterSide.Join(server, history, _masterSettings, _settings, upstream: null)],
                }
                : throw new ConfigurationException("replicaof cannot be set with raft.enabled yes. Send REPLICAOF to the running group");
        }

        var role = new ReplicaRole(server, _settings, new Downstream(history, server.State));
        _applyRules = role.ApplyRules;
        return role.Parts with { AdditionalParts = [MasterSide.Join(server, history, _masterSettings, _settings, role)] };
    }
}
