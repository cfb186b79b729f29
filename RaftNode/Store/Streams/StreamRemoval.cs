namespace RaftNode.Store.Streams;

/// <summary>The regard that a removal of entries has for the groups of a stream.</summary>
internal enum ReferencePolicy
{
    /// <summary>KEEPREF: the ids stay pending.</summary>
    Keep,

    /// <summary>DELREF: the ids are removed from all groups.</summary>
    Delete,

    /// <summary>ACKED: an entry stays until all groups have read and acknowledged it.</summary>
    Acknowledged,
}

/// <summary>Removes entries of a stream under a <see cref="ReferencePolicy"/>.</summary>
internal static class StreamRemoval
{
    public static void Delete(this StreamValue stream, StreamId id, ReferencePolicy policy)
    {
        var groups = stream.Groups.All;
        if (policy == ReferencePolicy.Acknowledged && groups.Any(group => group.LastId < id || !group.Pending.Find(id).IsNone))
        {
            return;
        }

        foreach (var group in groups)
        {
            if (policy == ReferencePolicy.Delete && group.Pending.Find(id) is { IsNone: false } entry)
            {
                group.Remove(entry);
            }
        }

        stream.Delete(id);
    }

    /// <summary>Trims exactly. As in Redis, it ends in the first node that is not due as a whole, even if entries have stayed.</summary>
    public static void Trim(this StreamValue stream, StreamTrim trim, ReferencePolicy policy)
    {
        if (policy == ReferencePolicy.Keep || stream.Groups.All.Count == 0)
        {
            stream.Trim(trim);
            return;
        }

        var maxDeletedId = stream.MaxDeletedId;
        var last = policy == ReferencePolicy.Acknowledged ? stream.Groups.All.Min(group => group.LastId) : StreamId.Last;
        var (next, lastNode) = (StreamId.Zero, (StreamId?)null);
        for (var cursor = stream.Walk(next, last); cursor.MoveNext(); cursor = stream.Walk(next, last))
        {
            var (id, node) = (cursor.Id, stream.Nodes[cursor.Node]);
            if (node.Id > lastNode || (trim.MaxLength is { } most ? stream.Length <= most : id >= trim.FirstId))
            {
                break;
            }

            lastNode = stream.Length - node.Count < trim.MaxLength ? node.Id : null;
            stream.Delete(id, policy);
            if (!id.TryNext(out next))
            {
                break;
            }
        }

        // Only deletions by id count for it.
        stream.MaxDeletedId = maxDeletedId;
    }
}
