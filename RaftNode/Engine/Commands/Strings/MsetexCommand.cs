using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>
/// Implements MSETEX, which sets multiple keys with a shared expiration time. See https://redis.io/docs/latest/commands/msetex/
/// </summary>
internal static class MsetexCommand
{
    private const int FirstKey = 2;

    private static readonly KeySpecification Keys = new(KeyRange.CountedAt(1) with { Step = 2 });

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("msetex", -4, CommandFlags.Write | CommandFlags.DenyOutOfMemory, Keys.WithUse(KeyUse.Overwrite | KeyUse.Update), SetMany)
        {
            Summary = "Set multiple keys to multiple values, and optionally their expiration", Since = "8.4.0",
            Complexity = "O(N) where N is the number of specified keys",
            Arguments = "numkeys:integer (key value)... [NX | XX] [EX seconds:integer | PX milliseconds:integer "
                + "| EXAT unix-time-seconds:time | PXAT unix-time-milliseconds:time | KEEPTTL]",
            Tips = ["request_policy:multi_shard", "response_policy:all_succeeded"],
        },
    ];

    private static void SetMany(CommandContext context)
    {
        if (!IntegerText.TryParse(context[1], out var count) || count is < 1 or > int.MaxValue)
        {
            context.Fail("ERR invalid numkeys value"u8);
            return;
        }

        if (FirstKey + (2 * count) > context.Count)
        {
            context.Fail("ERR wrong number of key-value pairs"u8);
            return;
        }

        var end = FirstKey + (2 * (int)count);
        if (!SetOptions.TryReadSetMany(context, end, out var options) || !options.TryReadExpiry(context, out var expiresAt))
        {
            return;
        }

        var mayStore = MayStore(context, end, options);
        for (var i = FirstKey; mayStore && i < end; i += 2)
        {
            Store(context, i, options.KeepsExpiry, expiresAt);
        }

        context.Reply.WriteInteger(mayStore ? 1 : 0);
    }

    /// <summary>
    /// Returns whether the condition is met: NX requires that none of the keys exist, and XX requires that all of them exist.
    /// </summary>
    private static bool MayStore(CommandContext context, int end, SetOptions options)
    {
        for (var i = FirstKey; i < end && (options.IfAbsent || options.IfPresent); i += 2)
        {
            if (context.Database.Peek(context[i]).IsNone == options.IfPresent)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Sets one key and propagates the change as a SET, so that Redis versions without MSETEX can apply it.</summary>
    private static void Store(CommandContext context, int index, bool keepsExpiry, long expiresAt)
    {
        var (key, value) = (index, index + 1);
        var entry = context.Database.SetString(context.Database.Locate(context[key]), context[key], context[value], keepsExpiry);
        context.Changed(context[key], KeyEvents.String, "set"u8);
        if (expiresAt != 0)
        {
            context.Database.SetExpiry(entry, expiresAt);
            context.Notify(KeyEvents.Generic, "expire"u8, context[key]);
        }

        PropagatedSet.Add(context, context[key], context[value], keepsExpiry, expiresAt);
    }
}
