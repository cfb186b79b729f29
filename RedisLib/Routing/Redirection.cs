using System.Globalization;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>The node to which another one sends a command on.</summary>
/// <param name="Target">The node.</param>
/// <param name="IsAsking">Whether ASKING must be sent first, because the slot is on its way there.</param>
internal readonly record struct Redirection(RedisEndpoint Target, bool IsAsking)
{
    /// <summary>
    /// The most redirections in a row: Redis's own clients follow as many, and more are a map that changes faster than it can be read.
    /// </summary>
    public const int MaxInARow = 5;

    /// <summary>Allows the next command on a slot that is being imported.</summary>
    public static RedisCommand Asking { get; } = RedisCommand.Create("ASKING");

    /// <summary>
    /// Reads <c>MOVED 3999 127.0.0.1:6381</c> and <c>ASK 3999 127.0.0.1:6381</c>; an empty host, or <c>?</c>, is the host of the node that
    /// answered. Null for everything else, an invalid address included, and the error of a script that looks the same: a server speaks of
    /// the slot of the keys.
    /// </summary>
    /// <param name="command">The command that was sent.</param>
    /// <param name="reply">The reply to it.</param>
    /// <param name="answered">The node that it came from.</param>
    /// <param name="commandSlot">The slot of the command's keys, or 0 where the servers share no slots.</param>
    /// <param name="slot">The slot that it speaks of.</param>
    public static Redirection? Parse(RedisCommand command, RespValue reply, RedisEndpoint answered, int commandSlot, out int slot)
    {
        slot = 0;
        if (reply.ErrorCode is not ("MOVED" or "ASK") || reply.AsString().Split(' ') is not [var code, var slotText, var address])
        {
            return null;
        }

        var colon = address.LastIndexOf(':');
        if (colon < 0
            || !int.TryParse(slotText, NumberStyles.None, CultureInfo.InvariantCulture, out slot) || slot >= HashSlot.Count
            || !int.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is < 1 or > 65_535
            || (ReplyVerdicts.IsScript(command.Name) && slot != commandSlot))
        {
            return null;
        }

        return new(
            new RedisEndpoint(address[..colon] is "" or "?" ? answered.Host : address[..colon].Trim('[', ']'), port),
            IsAsking: code == "ASK");
    }
}
