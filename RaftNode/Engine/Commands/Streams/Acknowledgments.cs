using System.Runtime.InteropServices;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Collects the pending entries that a command removes, and propagates the removals as one XACK per consumer group.</summary>
internal sealed class Acknowledgments(StreamValue stream)
{
    private readonly List<(StreamGroup Group, List<StreamId> Ids)> _removed = [];

    /// <summary>Removes an ID from a group's pending entries list. Returns false if the ID wasn't pending.</summary>
    public bool TryRemove(StreamGroup group, StreamId id)
    {
        if (!group.Acknowledge(id))
        {
            return false;
        }

        var index = _removed.FindIndex(one => one.Group == group);
        if (index < 0)
        {
            _removed.Add((group, [id]));
        }
        else
        {
            _removed[index].Ids.Add(id);
        }

        return true;
    }

    /// <summary>
    /// Applies a KEEPREF, DELREF, or ACKED policy to an entry that is about to be deleted. Returns false if the entry must be kept.
    /// </summary>
    public bool TryApply(ReferencePolicy policy, StreamId id)
    {
        for (var i = 0; policy == ReferencePolicy.Delete && i < stream.Groups.All.Count; i++)
        {
            TryRemove(stream.Groups.All[i], id);
        }

        return policy != ReferencePolicy.Acknowledged || !stream.IsReferenced(id);
    }

    public void Propagate(CommandContext context)
    {
        foreach (var (group, ids) in _removed)
        {
            context.CountChanges(ids.Count);
            GroupReplies.PropagateRemoval(context, context[1], group, CollectionsMarshal.AsSpan(ids));
        }
    }
}
