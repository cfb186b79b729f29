using RaftNode.Store.Memory;

namespace RaftNode.Store.Values;

/// <summary>
/// Represents the result of looking up a sorted set member, so that a command that reads and then writes the member searches only once.
/// </summary>
/// <param name="IsFound">Whether the member is in the set.</param>
/// <param name="Score">The member's score.</param>
/// <param name="Offset">The member's offset in a small sorted set.</param>
/// <param name="Block">The member's block in a large sorted set.</param>
/// <param name="Hash">The member's hash in a large sorted set.</param>
internal readonly record struct ZsetLookup(bool IsFound, double Score, int Offset, Address Block, ulong Hash);
