using RaftNode.Commands.Keys;
using RaftNode.Commands.Strings;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Hashes;

/// <summary>The commands whose options <see cref="FieldOptions"/> can parse.</summary>
internal enum FieldCommand
{
    /// <summary>HEXPIRE and its variants.</summary>
    Expire,

    /// <summary>The HGETEX command.</summary>
    Get,

    /// <summary>The HSETEX command.</summary>
    Set,
}

/// <summary>
/// The parsed <c>FIELDS numfields ...</c> list and options of a hash field command. The list and the options can appear in any order.
/// </summary>
internal struct FieldOptions
{
    /// <summary>The latest field expiration time that Redis accepts, in Unix milliseconds.</summary>
    private const long MaxExpiry = (1L << 46) - 1;

    private ExpiryConditions _conditions;

    /// <summary>The argument index of the first field.</summary>
    public int First { get; private set; }

    /// <summary>The argument index just past the last field or value.</summary>
    public int End { get; private set; }

    /// <summary>The expiration time in Unix milliseconds, or null if the request doesn't specify one.</summary>
    public long? ExpiresAt { get; private set; }

    /// <summary>Whether the KEEPTTL option of HSETEX was specified.</summary>
    public bool KeepsExpiry { get; private set; }

    /// <summary>Whether the PERSIST option of HGETEX was specified.</summary>
    public bool Persists { get; private set; }

    /// <summary>Gets whether the key must exist (XX) or must not exist (NX), or null if HSETEX has neither option.</summary>
    public bool? KeyMustExist { get; private set; }

    /// <summary>Gets whether the fields must exist (FXX) or must not exist (FNX), or null if HSETEX has neither option.</summary>
    public bool? FieldsMustExist { get; private set; }

    /// <summary>The NX, XX, GT or LT option of HEXPIRE.</summary>
    public readonly ExpiryConditions Conditions => _conditions;

    /// <summary>
    /// Parses the arguments that follow the key (for HEXPIRE, those that follow the time). Replies with an error if they're invalid.
    /// </summary>
    public static bool TryRead(CommandContext context, FieldCommand command, out FieldOptions options)
    {
        options = default;
        for (var at = command == FieldCommand.Expire ? 3 : 2; at < context.Count && !context.HasFailed;)
        {
            at = context.Is(at, "FIELDS"u8) ? options.ReadFields(context, command, at)
                : command == FieldCommand.Expire ? options.ReadCondition(context, at)
                : options.ReadOption(context, command, at);
        }

        if (!context.HasFailed && options.First == 0)
        {
            context.Fail("ERR missing FIELDS argument"u8);
        }

        return !context.HasFailed;
    }

    /// <summary>Parses a time argument and converts it to Unix milliseconds, or replies with an error.</summary>
    public static bool TryReadTime(CommandContext context, int index, ExpiryUnit unit, out long expiresAt)
    {
        if (!context.TryReadInteger(index, out expiresAt))
        {
            return false;
        }

        if (context.State.IsReplaying && unit == ExpiryUnit.AtMilliseconds)
        {
            // Clamp instead of failing, because a Valkey log can contain later expiration times than Redis accepts.
            expiresAt = Math.Clamp(expiresAt, 1, RdbHashTtlReader.MaxExpiresAt);
            return true;
        }

        if (expiresAt < 0)
        {
            context.Fail("ERR invalid expire time, must be >= 0"u8);
            return false;
        }

        var start = unit is ExpiryUnit.Seconds or ExpiryUnit.Milliseconds ? context.Now : 0;
        var scale = unit is ExpiryUnit.Seconds or ExpiryUnit.AtSeconds ? 1000 : 1;
        if (expiresAt > (MaxExpiry - start) / scale)
        {
            context.Fail(Errors.InvalidExpireTime(context.Command.Name));
            return false;
        }

        // Use a minimum of 1, because 0 means that the field doesn't expire.
        expiresAt = Math.Max(1, start + (expiresAt * scale));
        return true;
    }

    private static void FailUnknown(CommandContext context, int at) =>
        context.Fail($"ERR unknown argument: {Errors.Quote(context[at])}");

    /// <summary>Parses the field list and returns the index of the next option.</summary>
    private int ReadFields(CommandContext context, FieldCommand command, int at)
    {
        var (first, step) = (at + 2, command == FieldCommand.Set ? 2 : 1);
        if (First != 0)
        {
            context.Fail("ERR FIELDS keyword specified multiple times"u8);
        }
        else if (first >= context.Count)
        {
            context.Fail(command == FieldCommand.Expire ? "ERR FIELDS requires at least numfields and one field argument"
                : first > context.Count ? Errors.WrongArity(context.Command.Name)
                : "ERR wrong number of arguments");
        }
        else if (!IntegerText.TryParse(context[at + 1], out var count) || count is < 1 or > int.MaxValue)
        {
            context.Fail(
                command == FieldCommand.Expire ? "ERR Parameter `numFields` should be greater than 0"u8 : "ERR invalid number of fields"u8);
        }
        else if (count * step > context.Count - first)
        {
            context.Fail("ERR wrong number of arguments"u8);
        }
        else
        {
            (First, End) = (first, first + ((int)count * step));
        }

        return End;
    }

    private int ReadCondition(CommandContext context, int at)
    {
        var before = _conditions;
        if (!_conditions.TryAdd(context[at]))
        {
            FailUnknown(context, at);
        }
        else if (!before.IsEmpty && before != _conditions && !context.State.IsReplaying)
        {
            // Combinations such as XX GT are allowed only during replay, because Valkey accepts and logs them.
            context.Fail("ERR Multiple condition flags specified"u8);
        }

        return at + 1;
    }

    private int ReadOption(CommandContext context, FieldCommand command, int at)
    {
        var isSet = command == FieldCommand.Set;
        var unit = ExpiryOptions.ParseUnit(context, at);
        if (unit != ExpiryUnit.None || context.Is(at, isSet ? "KEEPTTL"u8 : "PERSIST"u8))
        {
            return ReadExpiry(context, isSet, unit, at);
        }

        if (isSet && (context.Is(at, "FNX"u8) || context.Is(at, "FXX"u8)))
        {
            if (FieldsMustExist is not null)
            {
                context.Fail("ERR Only one of FXX or FNX arguments can be specified"u8);
            }

            FieldsMustExist = context.Is(at, "FXX"u8);
        }
        else if (isSet && (context.Is(at, "NX"u8) || context.Is(at, "XX"u8)))
        {
            if (KeyMustExist == context.Is(at, "NX"u8))
            {
                context.Fail(Errors.Syntax);
            }

            KeyMustExist = context.Is(at, "XX"u8);
        }
        else
        {
            FailUnknown(context, at);
        }

        return at + 1;
    }

    private int ReadExpiry(CommandContext context, bool isSet, ExpiryUnit unit, int at)
    {
        if (ExpiresAt is not null || KeepsExpiry || Persists)
        {
            context.Fail($"ERR Only one of EX, PX, EXAT, PXAT or {(isSet ? "KEEPTTL" : "PERSIST")} arguments can be specified");
        }
        else if (unit == ExpiryUnit.None)
        {
            (KeepsExpiry, Persists) = (isSet, !isSet);
            return at + 1;
        }
        else if (at + 1 == context.Count)
        {
            context.Fail("ERR missing expire time"u8);
        }
        else if (TryReadTime(context, at + 1, unit, out var expiresAt))
        {
            ExpiresAt = expiresAt;
        }

        return at + 2;
    }
}
