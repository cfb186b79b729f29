using RaftNode.Store.Values;

namespace RaftNode.Commands.Geo;

/// <summary>The parsed options of GEOSEARCH, GEORADIUS, and their variants. See https://redis.io/docs/latest/commands/geosearch/</summary>
internal sealed class GeoSearchOptions
{
    private readonly CommandContext _context;
    private readonly ZsetValue? _zset;
    private readonly GeoSearchForm _form;
    private readonly bool _mayStore;
    private int _next;
    private bool _hasCenter;
    private bool _isMember;
    private bool _hasSize;

    /// <summary>Initializes the option parser.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="form">The syntax that the command uses.</param>
    /// <param name="mayStore">Whether the command can store its result.</param>
    /// <param name="zset">The sorted set to search, or null if the key doesn't exist.</param>
    private GeoSearchOptions(CommandContext context, GeoSearchForm form, bool mayStore, ZsetValue? zset)
    {
        (_context, _form, _mayStore, _zset) = (context, form, mayStore, zset);
        UnitMeters = 1;
    }

    /// <summary>The area to search.</summary>
    public GeoShape Shape { get; private set; }

    /// <summary>The length of the requested distance unit, in meters.</summary>
    public double UnitMeters { get; private set; }

    /// <summary>The argument index of the destination key, or 0 if the result isn't stored.</summary>
    public int Target { get; private set; }

    /// <summary>Whether to store distances instead of geohashes as the scores (STOREDIST).</summary>
    public bool StoresDistances { get; private set; }

    public bool WithDistance { get; private set; }

    public bool WithHash { get; private set; }

    public bool WithPoint { get; private set; }

    /// <summary>The maximum number of members to return, or 0 for no limit.</summary>
    public long Limit { get; private set; }

    /// <summary>Whether the search stops as soon as it has enough matches, even if they aren't the nearest (ANY).</summary>
    public bool IsAny { get; private set; }

    /// <summary>True to sort from nearest to farthest, false for the reverse order, or null if no order was specified.</summary>
    public bool? IsAscending { get; private set; }

    /// <summary>Parses and validates all search arguments, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, GeoSearchForm form, bool mayStore, ZsetValue? zset, out GeoSearchOptions options)
    {
        options = new GeoSearchOptions(context, form, mayStore, zset);
        if (!options.TryReadFixed())
        {
            return false;
        }

        while (options._next < context.Count)
        {
            if (!options.TryReadOption())
            {
                if (!context.HasFailed)
                {
                    context.Fail(Errors.Syntax);
                }

                return false;
            }
        }

        return options.Validate();
    }

    /// <summary>Parses the positional arguments.</summary>
    private bool TryReadFixed()
    {
        switch (_form)
        {
            case GeoSearchForm.Keywords:
                Target = _mayStore ? 1 : 0;
                _next = _mayStore ? 3 : 2;
                return true;
            case GeoSearchForm.Point:
                _next = 6;
                return TryReadPoint(2) && TryReadCircle(4);
            default:
                _next = 5;
                return _zset is null || (TryReadMember(2) && TryReadCircle(3));
        }
    }

    private bool TryReadOption()
    {
        if (Is("WITHDIST"u8))
        {
            WithDistance = true;
        }
        else if (Is("WITHHASH"u8))
        {
            WithHash = true;
        }
        else if (Is("WITHCOORD"u8))
        {
            WithPoint = true;
        }
        else if (Is("ANY"u8))
        {
            IsAny = true;
        }
        else if (Is("ASC"u8) || Is("DESC"u8))
        {
            IsAscending = Is("ASC"u8);
        }
        else if (Is("COUNT"u8, arguments: 1))
        {
            return TryReadLimit();
        }
        else
        {
            return _form == GeoSearchForm.Keywords ? TryReadSearchOption() : TryReadTarget();
        }

        _next++;
        return true;
    }

    private bool TryReadLimit()
    {
        if (!_context.TryReadInteger(_next + 1, out var limit))
        {
            return false;
        }

        if (limit <= 0)
        {
            _context.Fail("ERR COUNT must be > 0"u8);
        }

        Limit = limit;
        _next += 2;
        return limit > 0;
    }

    /// <summary>Parses the STORE and STOREDIST options of GEORADIUS.</summary>
    private bool TryReadTarget()
    {
        StoresDistances = Is("STOREDIST"u8, arguments: 1);
        if (!_mayStore || !(StoresDistances || Is("STORE"u8, arguments: 1)))
        {
            return false;
        }

        Target = _next + 1;
        _next += 2;
        return true;
    }

    /// <summary>Parses an option that is specific to GEOSEARCH.</summary>
    private bool TryReadSearchOption()
    {
        if (_mayStore && Is("STOREDIST"u8))
        {
            StoresDistances = true;
            _next++;
            return true;
        }

        if (Is("FROMMEMBER"u8, arguments: 1) && !(_hasCenter && !_isMember))
        {
            _hasCenter = _isMember = true;
            _next += 2;
            return _zset is null || TryReadMember(_next - 1);
        }

        if (Is("FROMLONLAT"u8, arguments: 2) && !_isMember)
        {
            _hasCenter = true;
            _next += 3;
            return TryReadPoint(_next - 2);
        }

        if (Is("BYRADIUS"u8, arguments: 2) && !(_hasSize && Shape.IsBox))
        {
            _hasSize = true;
            _next += 3;
            return TryReadCircle(_next - 2);
        }

        if (Is("BYBOX"u8, arguments: 3) && !(_hasSize && !Shape.IsBox))
        {
            _hasSize = true;
            _next += 4;
            return TryReadBox(_next - 3);
        }

        return false;
    }

    private bool Is(ReadOnlySpan<byte> word, int arguments = 0) => _next + arguments < _context.Count && _context.Is(_next, word);

    private bool TryReadPoint(int index)
    {
        var isRead = GeoUnits.TryReadPoint(_context, index, out var point);
        Shape = Shape with { Center = point };
        return isRead;
    }

    private bool TryReadMember(int index)
    {
        if (_zset is not { } zset || zset.Find(_context[index]) is not { IsFound: true } place)
        {
            _context.Fail("ERR could not decode requested zset member"u8);
            return false;
        }

        Shape = Shape with { Center = GeoCell.Of(place.Score).Center() };
        return true;
    }

    private bool TryReadCircle(int index)
    {
        if (!GeoUnits.TryReadNumber(_context, index, "ERR need numeric radius"u8, out var radius))
        {
            return false;
        }

        return TryReadSize(index + 1, radius, radius, isBox: false, "ERR radius cannot be negative"u8);
    }

    private bool TryReadBox(int index) =>
        GeoUnits.TryReadNumber(_context, index, "ERR need numeric width"u8, out var width)
        && GeoUnits.TryReadNumber(_context, index + 1, "ERR need numeric height"u8, out var height)
        && TryReadSize(index + 2, width, height, isBox: true, "ERR height or width cannot be negative"u8);

    private bool TryReadSize(int unitIndex, double width, double height, bool isBox, ReadOnlySpan<byte> negativeError)
    {
        if (width < 0 || height < 0)
        {
            _context.Fail(negativeError);
            return false;
        }

        var isRead = GeoUnits.TryReadUnit(_context, unitIndex, out var meters);
        UnitMeters = meters;
        Shape = new GeoShape(Shape.Center, width * meters, height * meters, isBox);
        return isRead;
    }

    /// <summary>
    /// Checks that the required options are present and that no options conflict. Replies with an error if the check fails.
    /// </summary>
    private bool Validate()
    {
        var isSearch = _form == GeoSearchForm.Keywords;
        if (Target > 0 && (WithDistance || WithHash || WithPoint))
        {
            _context.Fail(
                $"ERR {(isSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")} is not compatible with WITHDIST, "
                + "WITHHASH and WITHCOORD options");
        }
        else if (isSearch && !_hasCenter)
        {
            _context.Fail($"ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for {Errors.Quote(_context[0])}");
        }
        else if (isSearch && !_hasSize)
        {
            _context.Fail($"ERR exactly one of BYRADIUS and BYBOX can be specified for {Errors.Quote(_context[0])}");
        }
        else if (IsAny && Limit == 0)
        {
            _context.Fail("ERR the ANY argument requires COUNT argument"u8);
        }

        return !_context.HasFailed;
    }
}
