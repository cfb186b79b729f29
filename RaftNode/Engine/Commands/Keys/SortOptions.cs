namespace RaftNode.Commands.Keys;

/// <summary>
/// The parsed options of SORT: <c>[BY pattern] [LIMIT offset count] [GET pattern ...] [ASC|DESC] [ALPHA] [STORE destination]</c>.
/// </summary>
internal sealed class SortOptions
{
    private readonly List<SortPattern> _gets = [];
    private long _first;
    private long _count = -1;

    /// <summary>The BY pattern used to look up sort keys, or null to sort by the elements themselves.</summary>
    public SortPattern? By { get; private set; }

    /// <summary>
    /// The GET patterns used to look up the values to return. If the list is empty, the elements themselves are returned.
    /// </summary>
    public IReadOnlyList<SortPattern> Gets => _gets;

    public bool IsDescending { get; private set; }

    /// <summary>Whether to sort lexicographically instead of numerically (ALPHA).</summary>
    public bool IsAlphabetic { get; private set; }

    /// <summary>Whether the elements need to be sorted. A BY pattern without an asterisk disables sorting.</summary>
    public bool Sorts => By is not { IsConstant: true };

    /// <summary>The argument index of the STORE destination key, or 0 if the result isn't stored.</summary>
    public int StoreIndex { get; private set; }

    /// <summary>Parses the options, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, bool mayStore, out SortOptions options)
    {
        options = new SortOptions();
        for (var i = 2; i < context.Count; i++)
        {
            var more = context.Count - 1 - i;
            if (context.Is(i, "ASC"u8) || context.Is(i, "DESC"u8))
            {
                options.IsDescending = context.Is(i, "DESC"u8);
            }
            else if (context.Is(i, "ALPHA"u8))
            {
                options.IsAlphabetic = true;
            }
            else if (context.Is(i, "LIMIT"u8) && more >= 2)
            {
                if (!context.TryReadInteger(++i, out options._first) || !context.TryReadInteger(++i, out options._count))
                {
                    return false;
                }
            }
            else if (context.Is(i, "STORE"u8) && more >= 1 && mayStore)
            {
                options.StoreIndex = ++i;
            }
            else if ((context.Is(i, "BY"u8) || context.Is(i, "GET"u8)) && more >= 1)
            {
                if (!options.TryAdd(context, isBy: context.Is(i, "BY"u8), new SortPattern(context[++i])))
                {
                    return false;
                }
            }
            else
            {
                context.Fail(Errors.Syntax);
                return false;
            }
        }

        return true;
    }

    /// <summary>Overrides the options to sort the elements lexicographically, ignoring any BY pattern.</summary>
    public void SortByBytes()
    {
        By = null;
        IsAlphabetic = true;
    }

    /// <summary>Returns the range that the LIMIT option selects from a result of the given length.</summary>
    public Range GetRange(int length)
    {
        var start = (int)Math.Clamp(_first, 0, length);
        return _count < 0 ? start..length : start..(int)Math.Min(length, start + Math.Min(_count, length));
    }

    private bool TryAdd(CommandContext context, bool isBy, SortPattern pattern)
    {
        if (!(isBy && pattern.IsConstant) && !context.Client.MayReadAllKeys(context.Command, context.Request))
        {
            context.Fail($"ERR {(isBy ? "BY" : "GET")} option of SORT denied due to insufficient ACL permissions.");
            return false;
        }

        if (isBy)
        {
            By = pattern;
        }
        else
        {
            _gets.Add(pattern);
        }

        return true;
    }
}
