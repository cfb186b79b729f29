using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Describes which arguments of a command are keys and how the command uses them.</summary>
internal sealed record KeySpecification(params IReadOnlyList<KeyRange> Ranges)
{
    public static KeySpecification None { get; } = new();

    /// <summary>The first argument is the only key.</summary>
    public static KeySpecification One { get; } = new(KeyRange.At(1));

    /// <summary>All arguments are keys.</summary>
    public static KeySpecification All { get; } = new(KeyRange.At(1, last: -1));

    /// <summary>All arguments are keys except the last, which is a timeout.</summary>
    public static KeySpecification AllButLast { get; } = new(KeyRange.At(1, last: -2));

    /// <summary>The arguments are alternating keys and values.</summary>
    public static KeySpecification Pairs { get; } = new(KeyRange.At(1, last: -1, step: 2));

    /// <summary>The first argument is the number of keys, and the keys follow it.</summary>
    public static KeySpecification Counted { get; } = CountedAt(1);

    /// <summary>The first two arguments are keys, each with its own access flags.</summary>
    public static KeySpecification Two { get; } = new(KeyRange.At(1), KeyRange.At(2));

    /// <summary>All arguments are keys, and the first key has its own access flags.</summary>
    public static KeySpecification OneAndAll { get; } = new(KeyRange.At(1), KeyRange.At(2, last: -1));

    /// <summary>The arguments are one key, followed by <c>numkeys</c> and that many additional keys.</summary>
    public static KeySpecification OneAndCounted { get; } = new(KeyRange.At(1), KeyRange.CountedAt(2));

    /// <summary>The only key is the second argument, which follows the subcommand name.</summary>
    public static KeySpecification Second { get; } = new(KeyRange.At(2));

    /// <summary>A custom function that finds the keys when key ranges can't describe them. Null for most commands.</summary>
    public KeyFinder? Finder { get; init; }

    /// <summary>Whether the command takes any keys.</summary>
    public bool HasKeys => Finder is not null || Ranges.Any(range => !range.Use.HasFlag(KeyUse.NotKey));

    /// <summary>Whether the key positions depend on the arguments, so that clients must use COMMAND GETKEYS to find them.</summary>
    public bool AreMovable => Ranges.Any(range => !range.IsFixed || range.Use.HasFlag(KeyUse.Incomplete));

    /// <summary>The legacy first key, last key, and step values that COMMAND reports. They cover only keys at fixed positions.</summary>
    public (int First, int Last, int Step) Legacy
    {
        get
        {
            if (Ranges is [{ IsFixed: true } only])
            {
                return (only.Start, only.Last >= 0 ? only.Start + only.Last : only.Last, only.Step);
            }

            var (first, last) = (0, 0);
            foreach (var range in Ranges.Where(range => range.IsFixed && range.Step == 1))
            {
                // Merge only adjacent ranges, because the legacy format can't represent gaps.
                if (first == 0 || range.Start == last + 1)
                {
                    first = first == 0 ? range.Start : first;
                    last = range.Last >= 0 ? range.Start + range.Last : range.Last;
                }
            }

            return (first, last, first > 0 ? 1 : 0);
        }
    }

    /// <summary>Creates a specification for keys that follow a <c>numkeys</c> argument at the given index.</summary>
    public static KeySpecification CountedAt(int position) => new(KeyRange.CountedAt(position));

    /// <summary>
    /// Returns a copy with the given access flags assigned to the ranges in order. The last value applies to any remaining ranges.
    /// </summary>
    public KeySpecification WithUse(params ReadOnlySpan<KeyUse> uses)
    {
        var ranges = new KeyRange[Ranges.Count];
        for (var i = 0; i < ranges.Length; i++)
        {
            ranges[i] = Ranges[i] with { Use = uses[Math.Min(i, uses.Length - 1)] };
        }

        return this with { Ranges = ranges };
    }

    /// <summary>Returns a copy in which ranges without explicit access flags use the given default.</summary>
    public KeySpecification WithDefaultUse(KeyUse use) => this with
    {
        Ranges = [.. Ranges.Select(range => range.Use == KeyUse.Default ? range with { Use = use } : range)],
    };

    /// <summary>Adds the positions of a request's keys to a list. The request must already have passed the arity check.</summary>
    /// <returns>False if the key count is invalid or the request has too few arguments.</returns>
    public bool TryFind(in RespRequest request, List<KeyPosition> found)
    {
        if (Finder is not null)
        {
            return Finder(request, found);
        }

        foreach (var range in Ranges)
        {
            if (!range.TryFind(request, found))
            {
                return false;
            }
        }

        return true;
    }
}

/// <summary>A command-specific implementation of <see cref="KeySpecification.TryFind"/> that finds the keys of a request.</summary>
internal delegate bool KeyFinder(in RespRequest request, List<KeyPosition> found);
