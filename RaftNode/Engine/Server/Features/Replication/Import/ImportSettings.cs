using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// Holds the <c>raft.import-tls</c> setting. Imports need their own TLS setting because, in a Raft group, <c>tls-replication</c> also
/// controls connections between nodes.
/// </summary>
internal sealed class ImportSettings
{
    private Tls _tls;

    private enum Tls
    {
        Auto,
        Yes,
        No,
    }

    public Setting Definition =>
        Setting.Choice("raft.import-tls", [("auto", Tls.Auto), ("yes", Tls.Yes), ("no", Tls.No)], () => _tls, value => _tls = value);

    public bool UsesTls(ServerSettings server) => _tls == Tls.Auto ? server.Tls.Replication : _tls == Tls.Yes;
}
