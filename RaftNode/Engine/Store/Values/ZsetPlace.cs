using RaftNode.Store.Memory;

namespace RaftNode.Store.Values;

/// <summary>
/// The place of a member of a sorted set, whether or not it is there, so that a command that looks and then writes looks once.
/// </summary>
/// <param name="IsFound">Whether the member is in the set.</param>
/// <param name="Score">The member's score.</param>
/// <param name="Offset">The member's offset in a small sorted set.</param>
/// <param name="Block">The member's block in a large sorted set.</param>
/// <param name="Hash">The hash of the member in a large sorted set.</param>
internal readonly record struct ZsetPlace(bool IsFound, double Score, int Offset, Address Block, ulong Hash);
