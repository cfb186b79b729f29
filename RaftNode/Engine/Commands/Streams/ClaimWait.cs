using System.Globalization;
using System.Text;
using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Describes what a blocked XREADGROUP waits for: new entries of a group and, with CLAIM, idle ones.</summary>
internal static class ClaimWait
{
    /// <summary>Group names are decoded as Latin-1, so none contains this character.</summary>
    private const char Separator = '\u0100';

    /// <summary>Returns the name of the client's queue. Clients share a queue only if the same entries can serve them.</summary>
    public static string QueueOf(ReadOnlySpan<byte> group, long? minIdle) => minIdle is { } idle
        ? string.Create(CultureInfo.InvariantCulture, $"{Encoding.Latin1.GetString(group)}{Separator}{idle}")
        : Encoding.Latin1.GetString(group);

    /// <summary>Whether a request is an XREADGROUP with CLAIM.</summary>
    public static bool IsClaim(BlockedRequest request) => request.ConsumerGroup?.Contains(Separator) == true;

    /// <summary>Whether a key has a pending entry that the blocked request can claim now.</summary>
    public static bool CanClaim(BlockedRequest request, Entry key, StoreState state)
    {
        var parts = request.ConsumerGroup!.Split(Separator);
        return key is { IsNone: false, Type: DataType.Stream }
            && state.Objects[key.ObjectNumber] is StreamValue stream
            && stream.Groups.Find(Encoding.Latin1.GetBytes(parts[0])) is { } group
            && stream.Claimable(group, long.Parse(parts[1], CultureInfo.InvariantCulture), state.Now).Any();
    }
}
