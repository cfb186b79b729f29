using System.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.SortedSets;

/// <summary>
/// The parsed arguments of ZUNION, ZINTER, ZDIFF, and their variants: <c>numkeys key [key ...]</c>, followed by command-specific options.
/// </summary>
internal sealed class AlgebraRequest
{
    private AlgebraRequest(ScoredSource[] sources) => Sources = sources;

    /// <summary>The input sets, in request order.</summary>
    public ScoredSource[] Sources { get; }

    /// <summary>The function that combines scores (the AGGREGATE option).</summary>
    public Aggregate Aggregate { get; private set; }

    /// <summary>Whether to include scores in the reply (WITHSCORES).</summary>
    public bool WithScores { get; private set; }

    /// <summary>The maximum number of members to count (the LIMIT option), or 0 for no limit.</summary>
    public long Limit { get; private set; }

    /// <summary>Parses the request and looks up its input sets. On failure, replies with an error and returns null.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="start">The index of the <c>numkeys</c> argument.</param>
    /// <param name="options">The options that the command supports.</param>
    public static AlgebraRequest? Read(CommandContext context, int start, AlgebraOptions options)
    {
        if (!context.TryReadInteger(start, out var keys))
        {
            return null;
        }

        if (keys < 1)
        {
            context.Fail($"ERR at least 1 input key is needed for '{context.Command.Name}' command");
            return null;
        }

        if (keys > context.Count - start - 1)
        {
            context.Fail(Errors.Syntax);
            return null;
        }

        var request = new AlgebraRequest(new ScoredSource[keys]);
        for (var i = 0; i < keys; i++)
        {
            if (!ScoredSource.TryFind(context, context[start + 1 + i], out request.Sources[i]))
            {
                return null;
            }
        }

        return request.TryReadOptions(context, start + 1 + (int)keys, options) ? request : null;
    }

    private bool TryReadOptions(CommandContext context, int first, AlgebraOptions options)
    {
        var at = first;
        while (at < context.Count)
        {
            var read = ReadOption(context, at, options);
            if (read == 0 && !context.HasFailed)
            {
                context.Fail(Errors.Syntax);
            }

            if (context.HasFailed)
            {
                return false;
            }

            at += read;
        }

        return true;
    }

    /// <summary>
    /// Parses one option and its values. Returns the number of arguments consumed, or 0 if the option is invalid for the command.
    /// </summary>
    private int ReadOption(CommandContext context, int at, AlgebraOptions options)
    {
        var left = context.Count - at - 1;
        if (options.HasFlag(AlgebraOptions.Weights) && left >= Sources.Length && context.Is(at, "WEIGHTS"u8))
        {
            ReadWeights(context, at + 1);
            return 1 + Sources.Length;
        }

        if (options.HasFlag(AlgebraOptions.Aggregate) && left >= 1 && context.Is(at, "AGGREGATE"u8))
        {
            return TryReadAggregate(context[at + 1]) ? 2 : 0;
        }

        if (options.HasFlag(AlgebraOptions.Limit) && left >= 1 && context.Is(at, "LIMIT"u8))
        {
            context.TryReadAtLeast(at + 1, 0, "ERR LIMIT can't be negative"u8, out var limit);
            Limit = limit;
            return 2;
        }

        if (options.HasFlag(AlgebraOptions.WithScores) && context.Is(at, "WITHSCORES"u8))
        {
            WithScores = true;
            return 1;
        }

        return 0;
    }

    private void ReadWeights(CommandContext context, int first)
    {
        for (var i = 0; i < Sources.Length; i++)
        {
            if (!DoubleText.TryParse(context[first + i], out var weight))
            {
                context.Fail("ERR weight value is not a float"u8);
                return;
            }

            Sources[i] = Sources[i].With(weight);
        }
    }

    private bool TryReadAggregate(ReadOnlySpan<byte> word)
    {
        Aggregate? aggregate =
            Ascii.EqualsIgnoreCase(word, "SUM"u8) ? Aggregate.Sum
            : Ascii.EqualsIgnoreCase(word, "MIN"u8) ? Aggregate.Min
            : Ascii.EqualsIgnoreCase(word, "MAX"u8) ? Aggregate.Max
            : Ascii.EqualsIgnoreCase(word, "COUNT"u8) ? Aggregate.Count
            : null;
        Aggregate = aggregate ?? Aggregate;
        return aggregate is not null;
    }
}
