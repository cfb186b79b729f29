using System.Globalization;
using System.Text;
using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Describes what a blocked XREADGROUP is waiting for: new entries for a consumer group and, with CLAIM, idle pending entries.
/// </summary>
internal static class ClaimWait
{
    /// <summary>
    /// Separates the group name from the minimum idle time in a queue name. Group names are decoded as Latin-1, so they can't contain this
    /// character.
    /// </summary>
    private const char Separator = '\u0100';

    /// <summary>
    /// Returns the name of the wait queue for a blocked client. Clients share a queue only if they use the same group and minimum idle
    /// time.
    /// </summary>
    public static string GetQueueName(ReadOnlySpan<byte> group, long? minIdle) => minIdle is { } idle
        ? string.Create(CultureInfo.InvariantCulture, $"{Encoding.Latin1.GetString(group)}{Separator}{idle}")
        : Encoding.Latin1.GetString(group);

    /// <summary>Returns whether the blocked request is an XREADGROUP with the CLAIM option.</summary>
    public static bool IsClaim(BlockedRequest request) => request.ConsumerGroup?.Contains(Separator) == true;

    /// <summary>Returns whether the stream has a pending entry that the blocked request can claim now.</summary>
    public static bool CanClaim(BlockedRequest request, Entry key, StoreState state)
    {
        var parts = request.ConsumerGroup!.Split(Separator);
        return key is { IsNone: false, Type: DataType.Stream }
            && state.Objects[key.ObjectNumber] is StreamValue stream
            && stream.Groups.Find(Encoding.Latin1.GetBytes(parts[0])) is { } group
            && stream.Claimable(group, long.Parse(parts[1], CultureInfo.InvariantCulture), state.Now).Any();
    }
}
