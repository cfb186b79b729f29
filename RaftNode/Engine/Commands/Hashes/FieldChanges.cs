namespace RaftNode.Commands.Hashes;

/// <summary>Propagates changes to hash fields and raises their keyspace events. Fields are identified by their argument indexes.</summary>
/// <remarks>Changes are propagated as HDEL, HPEXPIREAT, or HPERSIST, so that Redis 7.4 can apply them.</remarks>
internal static class FieldChanges
{
    public static void PropagateExpiry(CommandContext context, long expiresAt, List<int> fields)
    {
        var request = context.Propagation.Add(5 + fields.Count);
        request.WriteBulkString("HPEXPIREAT"u8);
        request.WriteBulkString(context[1]);
        request.WriteBulkInteger(expiresAt);
        WriteFields(context, request, fields);
    }

    public static void ExpirySet(CommandContext context, long expiresAt, List<int> fields)
    {
        if (fields.Count > 0)
        {
            PropagateExpiry(context, expiresAt, fields);
            context.Changed(context[1], KeyEvents.Hash, "hexpire"u8, fields.Count);
        }
    }

    public static void Persisted(CommandContext context, List<int> fields)
    {
        if (fields.Count > 0)
        {
            var request = context.Propagation.Add(4 + fields.Count);
            request.WriteBulkString("HPERSIST"u8);
            request.WriteBulkString(context[1]);
            WriteFields(context, request, fields);
            context.Changed(context[1], KeyEvents.Hash, "hpersist"u8, fields.Count);
        }
    }

    /// <summary>Propagates the removal of fields, raises the keyspace event, and deletes the key if no fields remain.</summary>
    public static void Removed(CommandContext context, List<int> fields, int remaining)
    {
        if (fields.Count > 0)
        {
            var request = context.Propagation.Add(2 + fields.Count);
            request.WriteBulkString("HDEL"u8);
            request.WriteBulkString(context[1]);
            fields.ForEach(i => request.WriteBulkString(context[i]));
            context.Changed(context[1], KeyEvents.Hash, "hdel"u8, fields.Count);
            context.RemoveIfEmpty(remaining);
        }
    }

    private static void WriteFields(CommandContext context, EffectWriter request, List<int> fields)
    {
        request.WriteBulkString("FIELDS"u8);
        request.WriteBulkInteger(fields.Count);
        fields.ForEach(i => request.WriteBulkString(context[i]));
    }
}
