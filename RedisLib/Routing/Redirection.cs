using System.Globalization;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>Represents a redirection of a command to another node.</summary>
/// <param name="Target">The node to send the command to.</param>
/// <param name="IsAsking">Whether ASKING must be sent first because the slot is being migrated to the target.</param>
internal readonly record struct Redirection(RedisEndpoint Target, bool IsAsking)
{
    /// <summary>
    /// The maximum number of consecutive redirections to follow, which matches the official Redis clients. More than this indicates that
    /// the slot map is changing faster than the client can follow.
    /// </summary>
    public const int MaxConsecutive = 5;

    /// <summary>Gets the ASKING command, which allows the next command to access a slot that is being imported.</summary>
    public static RedisCommand Asking { get; } = RedisCommand.Create("ASKING");

    /// <summary>
    /// Parses a redirection error such as <c>MOVED 3999 127.0.0.1:6381</c> or <c>ASK 3999 127.0.0.1:6381</c>. Returns null if the reply
    /// isn't a valid redirection.
    /// </summary>
    /// <remarks>
    /// An empty host or <c>?</c> means the host of the replying node. A script can return an error that looks like a redirection, so for
    /// scripts the slot must match the slot of the command's keys.
    /// </remarks>
    /// <param name="command">The command that was sent.</param>
    /// <param name="reply">The reply to parse.</param>
    /// <param name="source">The node that sent the reply.</param>
    /// <param name="commandSlot">The hash slot of the command's keys, or 0 if the topology isn't sharded.</param>
    /// <param name="slot">Receives the hash slot in the redirection.</param>
    public static Redirection? Parse(RedisCommand command, RespValue reply, RedisEndpoint source, int commandSlot, out int slot)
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
            new RedisEndpoint(address[..colon] is "" or "?" ? source.Host : address[..colon].Trim('[', ']'), port),
            IsAsking: code == "ASK");
    }
}
