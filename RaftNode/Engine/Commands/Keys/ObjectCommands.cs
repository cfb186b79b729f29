using RaftNode.Store.Keys;

namespace RaftNode.Commands.Keys;

/// <summary>
/// Implements the OBJECT subcommands, which report a value's internal encoding and access statistics. See
/// https://redis.io/docs/latest/commands/object-encoding/
/// </summary>
internal static class ObjectCommands
{
    /// <summary>
    /// The exclusive upper bound of the integers that Redis stores as shared objects. Redis reports a reference count of
    /// <see cref="int.MaxValue"/> for these values.
    /// </summary>
    private const int SharedNumbers = 10_000;

    private static readonly string[] Help =
    [
        "OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "ENCODING <key>",
        "    Return the kind of internal representation used in order to store the value",
        "    associated with a <key>.",
        "FREQ <key>",
        "    Return the access frequency index of the <key>. The returned integer is",
        "    proportional to the logarithm of the recent access frequency of the key.",
        "IDLETIME <key>",
        "    Return the idle time of the <key>, that is the approximated number of",
        "    seconds elapsed since the last access to the key.",
        "REFCOUNT <key>",
        "    Return the number of references of the value associated with the specified",
        "    <key>.",
        "HELP",
        "    Prints this help.",
    ];

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("object", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for object introspection commands", Since = "2.2.3", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
            Categories = AclCategories.None,
        },
    ];

    /// <summary>Returns the number of seconds since the key was last accessed.</summary>
    public static long GetIdleSeconds(Entry entry, CommandContext context) => KeyAccessTracker.GetIdleSeconds(entry.Access, context.Now);

    /// <summary>
    /// Returns the reference count that Redis would report for a value. Redis doesn't share integer objects under an LRU or LFU eviction
    /// policy.
    /// </summary>
    public static int GetRefCount(Entry entry, EvictionSettings eviction) =>
        entry.Encoding == DataEncoding.Integer
            && entry.Number is >= 0 and < SharedNumbers
            && eviction is { IsLru: false, IsLfu: false }
            ? int.MaxValue
            : 1;

    private static IReadOnlyList<Command> Subcommands =>
    [
        new("object|encoding", 3, CommandFlags.ReadOnly, KeySpecification.Second.WithUse(KeyUse.ReadOnly),
            context => Reply(context, ReplyEncoding))
        {
            Summary = "Inspect the internal encoding of a Redis object", Since = "2.2.3", Complexity = "O(1)",
            Arguments = "key",
            Tips = ["nondeterministic_output"],
        },
        new("object|freq", 3, CommandFlags.ReadOnly, KeySpecification.Second.WithUse(KeyUse.ReadOnly),
            context => Reply(context, ReplyFrequency))
        {
            Summary = "Get the logarithmic access frequency counter of a Redis object", Since = "4.0.0", Complexity = "O(1)",
            Arguments = "key",
            Tips = ["nondeterministic_output"],
        },
        new("object|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "6.2.0", Complexity = "O(1)",
        },
        new("object|idletime", 3, CommandFlags.ReadOnly, KeySpecification.Second.WithUse(KeyUse.ReadOnly),
            context => Reply(context, ReplyIdleTime))
        {
            Summary = "Get the time since a Redis object was last accessed", Since = "2.2.3", Complexity = "O(1)",
            Arguments = "key",
            Tips = ["nondeterministic_output"],
        },
        new("object|refcount", 3, CommandFlags.ReadOnly, KeySpecification.Second.WithUse(KeyUse.ReadOnly),
            context => Reply(context, ReplyRefCount))
        {
            Summary = "Get the number of references to the value of the key", Since = "2.2.3", Complexity = "O(1)",
            Arguments = "key",
            Tips = ["nondeterministic_output"],
        },
    ];

    private static void Reply(CommandContext context, Action<CommandContext, Entry> writeReply)
    {
        var entry = context.Database.Peek(context[2], notifyMiss: false);
        if (entry.IsNone)
        {
            context.Reply.WriteNull();
        }
        else
        {
            writeReply(context, entry);
        }
    }

    private static void ReplyEncoding(CommandContext context, Entry entry) => context.Reply.WriteBulkString(EncodingNames.GetName(entry));

    private static void ReplyFrequency(CommandContext context, Entry entry)
    {
        var uses = context.State.AccessTracker;
        if (uses.Settings.IsLfu)
        {
            context.Reply.WriteInteger(uses.GetFrequency(entry.Access, context.Now));
        }
        else
        {
            context.Fail(
                "ERR An LFU maxmemory policy is not selected, access frequency not tracked. "u8
                + "Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust."u8);
        }
    }

    private static void ReplyIdleTime(CommandContext context, Entry entry)
    {
        if (context.State.AccessTracker.Settings.IsLfu)
        {
            context.Fail(
                "ERR An LFU maxmemory policy is selected, idle time not tracked. "u8
                + "Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust."u8);
        }
        else
        {
            context.Reply.WriteInteger(GetIdleSeconds(entry, context));
        }
    }

    private static void ReplyRefCount(CommandContext context, Entry entry) =>
        context.Reply.WriteInteger(GetRefCount(entry, context.State.AccessTracker.Settings));
}
