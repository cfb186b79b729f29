using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// The parsed options of ZADD, which control which scores are set and what the reply contains. See
/// https://redis.io/docs/latest/commands/zadd/
/// </summary>
internal readonly struct AddOptions
{
    /// <summary>Whether to add the value to the current score instead of replacing the score (INCR).</summary>
    public bool IsIncrement { get; private init; }

    /// <summary>Whether the reply counts updated members in addition to added members (CH).</summary>
    public bool CountsChanged { get; private init; }

    /// <summary>Whether to update only existing members (XX).</summary>
    public bool OnlyExisting { get; private init; }

    /// <summary>Whether the mutually exclusive NX and XX options were both specified.</summary>
    public bool HasConflict => OnlyNew && OnlyExisting;

    /// <summary>The argument index at which the scores and members begin.</summary>
    public int First { get; private init; }

    /// <summary>Whether to add only new members (NX).</summary>
    private bool OnlyNew { get; init; }

    /// <summary>Whether to update a member only if the new score is greater (GT).</summary>
    private bool OnlyGreater { get; init; }

    /// <summary>Whether to update a member only if the new score is lower (LT).</summary>
    private bool OnlyLess { get; init; }

    /// <summary>Parses and validates the options, or replies with an error.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="increments">Whether the command is ZINCRBY.</param>
    /// <param name="options">The parsed options.</param>
    public static bool TryRead(CommandContext context, bool increments, out AddOptions options)
    {
        options = Read(context, increments);
        var values = context.Count - options.First;
        if (values == 0 || values % 2 != 0)
        {
            context.Fail(Errors.Syntax);
        }
        else if (options.HasConflict)
        {
            context.Fail("ERR XX and NX options at the same time are not compatible"u8);
        }
        else if ((options.OnlyNew && (options.OnlyGreater || options.OnlyLess)) || (options.OnlyGreater && options.OnlyLess))
        {
            context.Fail("ERR GT, LT, and/or NX options at the same time are not compatible"u8);
        }
        else if (options.IsIncrement && values > 2)
        {
            context.Fail("ERR INCR option supports a single increment-element pair"u8);
        }

        return !context.HasFailed;
    }

    /// <summary>Parses the options that GEOADD supports: NX, XX, and CH.</summary>
    public static AddOptions ReadGeo(CommandContext context)
    {
        var options = new AddOptions { First = 2 };
        while (options.First < context.Count
            && (context.Is(options.First, "NX"u8) || context.Is(options.First, "XX"u8) || context.Is(options.First, "CH"u8)))
        {
            options = options.With(context)!.Value with { First = options.First + 1 };
        }

        return options;
    }

    /// <summary>Returns whether the NX and XX options allow a member to be added or updated.</summary>
    public bool Allows(in ZsetLookup place) => place.IsFound ? !OnlyNew : !OnlyExisting;

    /// <summary>Returns whether the GT and LT options allow the old score to be replaced with the new score.</summary>
    public bool Allows(double old, double score) => !(OnlyGreater && score <= old) && !(OnlyLess && score >= old);

    private static AddOptions Read(CommandContext context, bool increments)
    {
        var options = new AddOptions { IsIncrement = increments, First = 2 };
        while (options.First < context.Count && options.With(context) is { } more)
        {
            options = more with { First = options.First + 1 };
        }

        return options;
    }

    /// <summary>Returns a copy with the next argument applied as an option, or null if that argument isn't an option.</summary>
    private AddOptions? With(CommandContext context) =>
        context.Is(First, "NX"u8) ? this with { OnlyNew = true }
        : context.Is(First, "XX"u8) ? this with { OnlyExisting = true }
        : context.Is(First, "GT"u8) ? this with { OnlyGreater = true }
        : context.Is(First, "LT"u8) ? this with { OnlyLess = true }
        : context.Is(First, "CH"u8) ? this with { CountsChanged = true }
        : context.Is(First, "INCR"u8) ? this with { IsIncrement = true }
        : null;
}
