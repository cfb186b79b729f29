using System.Diagnostics.CodeAnalysis;

namespace RaftNode.Raft.Core;

/// <summary>
/// Checks invariants that must hold regardless of the messages that other nodes send. The checks are also enabled in release builds, so
/// that a corrupted node stops before it can corrupt other nodes.
/// </summary>
internal static class Invariant
{
    /// <summary>Throws an exception if an invariant is violated.</summary>
    /// <param name="condition">The condition that must be true.</param>
    /// <param name="description">A description of the invariant.</param>
    /// <exception cref="InvariantException">The condition is false.</exception>
    public static void Assert([DoesNotReturnIf(false)] bool condition, string description)
    {
        if (!condition)
        {
            throw new InvariantException(description);
        }
    }
}
