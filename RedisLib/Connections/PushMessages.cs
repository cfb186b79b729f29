using System.Text;
using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>Distinguishes push messages from command replies.</summary>
internal static class PushMessages
{
    /// <summary>
    /// Returns the type of the confirmation message that a subscribe or unsubscribe command receives for each channel, or null for any
    /// other command.
    /// </summary>
    public static string? GetSubscriptionKind(RedisCommand command) => command.Name switch
    {
        "SUBSCRIBE" => "subscribe",
        "PSUBSCRIBE" => "psubscribe",
        "SSUBSCRIBE" => "ssubscribe",
        "UNSUBSCRIBE" => "unsubscribe",
        "PUNSUBSCRIBE" => "punsubscribe",
        "SUNSUBSCRIBE" => "sunsubscribe",
        _ => null,
    };

    /// <summary>Returns whether a value is a push message rather than the reply to a command.</summary>
    /// <param name="value">The value that was received.</param>
    /// <param name="protocol">The negotiated RESP version.</param>
    /// <param name="hasSubscribed">Whether the connection has ever subscribed. RESP2 has no push messages without a subscription.</param>
    /// <param name="awaited">The confirmation type that the oldest pending command expects, or null.</param>
    public static bool IsMessage(RespValue value, RespVersion protocol, bool hasSubscribed, string? awaited)
    {
        if (value.Type == RespType.Push)
        {
            return awaited is null || !IsKind(value, awaited);
        }

        // RESP2 sends pub/sub messages as ordinary arrays: [message, channel, payload] or [pmessage, pattern, channel, payload].
        return protocol == RespVersion.Resp2 && hasSubscribed && value.Type == RespType.Array
            && (IsKind(value, "message") || IsKind(value, "pmessage") || IsKind(value, "smessage"));
    }

    private static bool IsKind(RespValue value, string kind) =>
        value.AsArray() is [{ Type: RespType.BulkString or RespType.SimpleString } first, _, _, ..]
        && Ascii.EqualsIgnoreCase(first.Content, kind);
}
