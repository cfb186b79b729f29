using System.Diagnostics.CodeAnalysis;

namespace RaftNode.Raft.Core;

/// <summary>
/// The conditions that must hold whatever other members send. The checks stay on, so that a broken member ends before it spreads the damage
/// (F4).
/// </summary>
internal static class Invariant
{
    /// <summary>Ends the member unless the condition holds.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="which">The invariant, as a sentence.</param>
    /// <exception cref="InvariantException">The condition does not hold.</exception>
    public static void Holds([DoesNotReturnIf(false)] bool holds, string which)
    {
        if (!holds)
        {
            throw new InvariantException(which);
        }
    }
}
