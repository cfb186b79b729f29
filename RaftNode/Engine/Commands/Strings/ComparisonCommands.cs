using RaftNode.Store.Keys;

namespace RaftNode.Commands.Strings;

/// <summary>
/// Implements DIGEST, DELEX, and DELIFEQ, which support compare-and-delete operations such as releasing a lock without a script. See
/// https://redis.io/docs/latest/commands/delex/
/// </summary>
internal static class ComparisonCommands
{
    public static IEnumerable<Command> Definitions { get; } =
    [
        new("delex", -2, CommandFlags.Write | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete | KeyUse.VariableFlags), Delete)
        {
            Summary = "Conditionally delete a key based on its value or the digest of its value", Since = "8.4.0",
            Complexity = "O(N) where N is the length of the value",
            Arguments = "key [IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest:integer | IFDNE ifdne-digest:integer]",
        },
        new(
            "delifeq",
            3,
            CommandFlags.Write | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.Remove | KeyUse.Delete),
            DeleteIfEqual)
        {
            Summary = "Delete a key if it has the given value", Since = "9.0.0", Complexity = "O(N) where N is the length of the value",
            Arguments = "key value", Difference = "This is a Valkey command.",
        },
        new("digest", 2, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.One, GetDigest)
        {
            Summary = "Get the XXH3 hash of a string", Since = "8.4.0", Complexity = "O(N) where N is the length of the value",
            Arguments = "key",
        },
    ];

    private static void GetDigest(CommandContext context)
    {
        if (!context.TryFind(context[1], DataType.String, out var entry))
        {
            return;
        }

        if (entry.IsNone)
        {
            context.Reply.WriteNull();
            return;
        }

        Span<byte> digest = stackalloc byte[ValueCondition.DigestDigits];
        ValueCondition.WriteDigest(entry, digest);
        context.Reply.WriteBulkString(digest);
    }

    private static void Delete(CommandContext context)
    {
        if (context.Count is not (2 or 4))
        {
            context.Fail(Errors.WrongArity(context.Command.Name));
            return;
        }

        var lookup = context.Database.Locate(context[1]);
        if (TryCompare(context, lookup.Entry, out var isMet))
        {
            DeleteIf(context, lookup, isMet);
        }
    }

    private static void DeleteIfEqual(CommandContext context)
    {
        var lookup = context.Database.Locate(context[1]);
        if (context.CheckType(DataType.String, lookup.Entry)
            && new ValueCondition(ValueComparison.Equal, Index: 1).TryEvaluate(context, lookup.Entry, out var isMet))
        {
            DeleteIf(context, lookup, isMet);
        }
    }

    private static void DeleteIf(CommandContext context, in KeyLookup lookup, bool isMet)
    {
        if (isMet)
        {
            context.Database.Remove(lookup);
            context.Propagation.AddDelete(context[1]);
            context.Changed(context[1], KeyEvents.Generic, "del"u8);
        }

        context.Reply.WriteInteger(isMet ? 1 : 0);
    }

    /// <summary>Evaluates the DELEX condition to decide whether to delete the entry, or replies with an error.</summary>
    private static bool TryCompare(CommandContext context, Entry entry, out bool isMet)
    {
        isMet = !entry.IsNone;
        if (context.Count == 2)
        {
            return true;
        }

        context.Database.CountRead(context[1], isMet);
        if (entry.IsNone)
        {
            return true;
        }

        var condition = new ValueCondition(ValueCondition.ParseComparison(context, 2), Index: 2);
        if (entry.Type != DataType.String)
        {
            context.Fail("ERR Key should be of string type if conditions are specified"u8);
            return false;
        }

        if (!condition.IsSpecified)
        {
            context.Fail("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"u8);
            return false;
        }

        return condition.TryEvaluate(context, entry, out isMet);
    }
}
