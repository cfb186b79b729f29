using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Replication.Replica;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication;

/// <summary>Redis's replication protocol: this server follows a master, and serves replicas.</summary>
internal sealed class ReplicationFeature : Feature
{
    private readonly ReplicaSettings _settings = new();
    private Action? _applyRules;

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        ReplicaSettingRows.Of(_settings, () => _applyRules?.Invoke());

    public override FeatureParts Join(ServerContext server)
    {
        if (server.Configuration.Group.IsOn)
        {
            return _settings.Master is null
                ? new FeatureParts()
                : throw new ConfigurationException("replicaof has no place beside raft.enabled yes. Leave one of them out");
        }

        var downstream = new NoReplicas();
        var role = new ReplicaRole(server, _settings, downstream);
        _applyRules = role.ApplyRules;
        server.ReplicaReport = (() => [.. role.Info, .. downstream.Info], role.WriteRole);
        return role.Parts;
    }
}
