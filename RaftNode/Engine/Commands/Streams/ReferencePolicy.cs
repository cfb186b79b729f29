namespace RaftNode.Commands.Streams;

/// <summary>Specifies how consumer group references are handled when a stream entry is deleted.</summary>
internal enum ReferencePolicy
{
    /// <summary>Keeps the ID in the pending entries lists of consumer groups (KEEPREF).</summary>
    Keep,

    /// <summary>Removes the ID from the pending entries lists of all consumer groups (DELREF).</summary>
    Delete,

    /// <summary>Deletes the entry only if all consumer groups have read and acknowledged it (ACKED).</summary>
    Acknowledged,
}

/// <summary>Parses a <see cref="ReferencePolicy"/>.</summary>
internal static class ReferencePolicies
{
    public const string Syntax = "[KEEPREF | DELREF | ACKED]";

    /// <summary>Parses a KEEPREF, DELREF, or ACKED argument. Returns null for any other argument.</summary>
    public static ReferencePolicy? Parse(CommandContext context, int index) =>
        context.Is(index, "KEEPREF"u8) ? ReferencePolicy.Keep
        : context.Is(index, "DELREF"u8) ? ReferencePolicy.Delete
        : context.Is(index, "ACKED"u8) ? ReferencePolicy.Acknowledged
        : null;
}
