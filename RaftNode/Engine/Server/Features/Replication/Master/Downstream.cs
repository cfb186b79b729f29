using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Updates a standalone server's replication history when its role changes or it receives data from its master.</summary>
internal sealed class Downstream(ReplicationHistory history, StoreState state) : IDownstream
{
    public ReplicationPosition Position => new(history.Id, history.Offset);

    public bool HasHistory => history.HasBacklog;

    public bool IsFailingOver => state.IsFailingOver;

    public void Demoted() => history.IsRelaying = true;

    public void Promoted()
    {
        history.Shift(ReplicationHistory.NewId());
        history.IsRelaying = false;
    }

    public void Restart(ReplicationPosition position) => history.Reset(position.Id, position.Offset);

    public void Continue(string id)
    {
        if (id != history.Id)
        {
            history.Shift(id);
        }
    }

    public void Relay(ReadOnlySpan<byte> bytes) => history.Append(bytes);
}
