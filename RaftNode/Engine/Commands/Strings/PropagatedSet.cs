namespace RaftNode.Commands.Strings;

/// <summary>The SET that is propagated in the place of a command whose result depends on more than its words.</summary>
internal static class PropagatedSet
{
    /// <summary>Adds it: with a time at which the key ends, or 0 for none.</summary>
    public static void Add(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool keepsExpiry, long expiresAt)
    {
        var request = context.Propagation.Add(3 + (expiresAt != 0 ? 2 : keepsExpiry ? 1 : 0));
        request.WriteBulkString("SET"u8);
        request.WriteBulkString(key);
        request.WriteBulkString(value);
        if (expiresAt != 0)
        {
            request.WriteBulkString("PXAT"u8);
            request.WriteBulkInteger(expiresAt);
        }
        else if (keepsExpiry)
        {
            request.WriteBulkString("KEEPTTL"u8);
        }
    }
}
