using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication;

/// <summary>The place in the stream of a server that serves no replicas.</summary>
internal sealed class NoReplicas : IDownstream
{
    public ReplicationPosition Position { get; private set; } = new(ReplicationHistory.NewId(), 0);

    public bool HasHistory { get; private set; }

    public bool IsFailingOver => false;

    public IEnumerable<(string Name, object Value)> Info =>
        [("connected_slaves", 0), ("master_replid", Position.Id), ("master_repl_offset", Position.Offset)];

    public void Demoted() => HasHistory = false;

    public void Promoted() => HasHistory = false;

    public void Restart(ReplicationPosition position) => (Position, HasHistory) = (position, true);

    public void Continue(string id) => Position = Position with { Id = id };

    public void Relay(ReadOnlySpan<byte> bytes) => Position = Position with { Offset = Position.Offset + bytes.Length };
}
