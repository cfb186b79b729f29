namespace RaftNode.Commands.Streams;

/// <summary>Specifies how the deletion of an entry treats the consumer groups that reference it.</summary>
internal enum ReferencePolicy
{
    /// <summary>KEEPREF: the ID stays pending.</summary>
    Keep,

    /// <summary>DELREF: the ID is removed from the pending entries of all groups.</summary>
    Delete,

    /// <summary>ACKED: the entry stays until all groups have read and acknowledged it.</summary>
    Acknowledged,
}

/// <summary>Parses a <see cref="ReferencePolicy"/>.</summary>
internal static class ReferencePolicies
{
    public const string Syntax = "[KEEPREF | DELREF | ACKED]";

    /// <summary>Returns the policy that an argument names, or null.</summary>
    public static ReferencePolicy? Parse(CommandContext context, int index) =>
        context.Is(index, "KEEPREF"u8) ? ReferencePolicy.Keep
        : context.Is(index, "DELREF"u8) ? ReferencePolicy.Delete
        : context.Is(index, "ACKED"u8) ? ReferencePolicy.Acknowledged
        : null;
}
