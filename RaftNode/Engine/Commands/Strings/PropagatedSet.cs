namespace RaftNode.Commands.Strings;

/// <summary>Builds the SET command that is propagated instead of a command whose result depends on the clock or on existing data.</summary>
internal static class PropagatedSet
{
    /// <summary>
    /// Propagates a SET with an absolute expiration time. Pass 0 for <paramref name="expiresAt"/> to omit the expiration time.
    /// </summary>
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
