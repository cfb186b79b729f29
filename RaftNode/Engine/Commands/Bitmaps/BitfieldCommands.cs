using System.Text;
using RaftNode.Commands.Strings;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;
using RedisLib.Resp;

namespace RaftNode.Commands.Bitmaps;

/// <summary>
/// Implements BITFIELD and BITFIELD_RO, which access integer fields of arbitrary width in a string. See
/// https://redis.io/docs/latest/commands/bitfield/
/// </summary>
internal static class BitfieldCommands
{
    private const KeyUse Writes = KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("bitfield", -2, CommandFlags.Write | CommandFlags.DenyOutOfMemory,
            KeySpecification.One.WithUse(Writes | KeyUse.VariableFlags) with { Finder = FindKey },
            context => Execute(context, mayWrite: true))
        {
            Summary = "Perform arbitrary bitfield integer operations on strings", Since = "3.2.0", Complexity = "O(1) for each operation",
            Arguments = "key [GET (encoding offset:integer) | ([OVERFLOW (WRAP | SAT "
                + "| FAIL)] (SET (encoding offset:integer value:integer) | INCRBY (encoding offset:integer increment:integer)))]...",
        },
        new("bitfield_ro", -2, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.One,
            context => Execute(context, mayWrite: false))
        {
            Summary = "Perform arbitrary bitfield integer operations on strings. Read-only variant of BITFIELD",
            Since = "6.0.0",
            Complexity = "O(1) for each operation",
            Arguments = "key [GET (encoding offset:integer)]...",
        },
    ];

    /// <summary>
    /// Finds the key of a BITFIELD request. The key is reported as read-only if the request contains no write operations.
    /// </summary>
    private static bool FindKey(in RespRequest request, List<KeyPosition> found)
    {
        var next = 2;
        while (next < request.Count && (IsWord(request, next, "GET"u8, arguments: 2) || IsWord(request, next, "OVERFLOW"u8, arguments: 1)))
        {
            next += Ascii.EqualsIgnoreCase(request[next], "GET"u8) ? 3 : 2;
        }

        found.Add(new KeyPosition(1, next < request.Count ? Writes : KeyUse.ReadOnly | KeyUse.Access));
        return true;
    }

    private static bool IsWord(in RespRequest request, int index, ReadOnlySpan<byte> word, int arguments) =>
        index + arguments < request.Count && Ascii.EqualsIgnoreCase(request[index], word);

    private static void Execute(CommandContext context, bool mayWrite)
    {
        // Validate all operations before executing any of them.
        var (count, writtenBytes) = (0, 0);
        for (var operations = new BitFieldOperations(context); operations.MoveNext(); count++)
        {
            writtenBytes = operations.Action == BitFieldAction.Get ? writtenBytes : Math.Max(writtenBytes, operations.Field.EndBytes);
        }

        if (context.HasFailed)
        {
            return;
        }

        if (writtenBytes == 0)
        {
            Get(context, count);
        }
        else if (mayWrite)
        {
            Change(context, count, writtenBytes);
        }
        else
        {
            context.Fail("ERR BITFIELD_RO only supports the GET subcommand"u8);
        }
    }

    private static void Get(CommandContext context, int count)
    {
        if (!context.TryFind(context[1], DataType.String, out var entry, isRead: true))
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = entry.IsNone ? [] : StringValues.GetText(entry, scratch);
        context.Reply.WriteArrayHeader(count);
        for (var operations = new BitFieldOperations(context); operations.MoveNext();)
        {
            context.Reply.WriteInteger(operations.Field.Read(text));
        }
    }

    private static void Change(CommandContext context, int count, int length)
    {
        var lookup = context.Database.Locate(context[1]);
        if (!context.CheckType(DataType.String, lookup.Entry))
        {
            return;
        }

        var text = MutableString.EnsureLength(context, lookup, length, out var isLonger).Bytes;
        var changes = 0;
        context.Reply.WriteArrayHeader(count);
        for (var operations = new BitFieldOperations(context); operations.MoveNext();)
        {
            changes += TryChange(context, operations, text) ? 1 : 0;
        }

        // Growing the string counts as a change even if no field value changed.
        if (changes > 0 || isLonger)
        {
            context.Changed(context[1], KeyEvents.String, "setbit"u8, Math.Max(changes, 1));
        }
    }

    /// <summary>Executes one BITFIELD operation and writes its reply: the old value for SET, or the new value for INCRBY.</summary>
    /// <returns>True if the field's value changed.</returns>
    private static bool TryChange(CommandContext context, BitFieldOperations operation, Span<byte> text)
    {
        var field = operation.Field;
        var old = field.Read(text);
        if (operation.Action == BitFieldAction.Get)
        {
            context.Reply.WriteInteger(old);
            return false;
        }

        var isSet = operation.Action == BitFieldAction.Set;
        // When setting an unsigned field, reinterpret the operand as unsigned.
        var wanted = !isSet ? (Int128)old + operation.Operand : field.IsSigned ? operation.Operand : (ulong)operation.Operand;
        if (field.Fit(wanted, operation.Overflow) is not { } number)
        {
            context.Reply.WriteNull();
            return false;
        }

        field.Write(text, number);
        context.Reply.WriteInteger(isSet ? old : number);
        return number != old;
    }
}
