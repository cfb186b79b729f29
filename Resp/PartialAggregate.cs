namespace RedisLib.Resp;

/// <summary>
/// Accumulates the elements of a partially read RESP aggregate. This is a mutable struct, so it must be accessed by reference.
/// </summary>
internal struct PartialAggregate
{
    /// <summary>The expected count used for a streamed aggregate, which ends with a terminator instead of declaring its length.</summary>
    public const int Streamed = -1;

    /// <summary>
    /// The maximum initial capacity, in elements. This prevents a large count in the header from causing a large allocation before any data
    /// arrives.
    /// </summary>
    private const int InitialCapacity = 64;

    private RespValue[] _items;
    private int _expected;

    /// <summary>Gets the aggregate type. <see cref="RespType.Null"/> represents a RESP3 attribute.</summary>
    public RespType Type { get; private set; }

    public int Count { get; private set; }

    public readonly bool IsStreamed => _expected == Streamed;

    public readonly bool IsFull => Count == _expected;

    public readonly bool HasCompletePairs => Type is not (RespType.Map or RespType.Null) || Count % 2 == 0;

    public void Open(RespType type, int expected)
    {
        Type = type;
        _expected = expected;
        Count = 0;
        _items = new RespValue[expected == Streamed ? InitialCapacity : Math.Min(expected, InitialCapacity)];
    }

    public void Add(RespValue item)
    {
        if (Count == _items.Length)
        {
            var capacity = 2L * Count;
            Array.Resize(ref _items, (int)(IsStreamed ? capacity : Math.Min(capacity, _expected)));
        }

        _items[Count++] = item;
    }

    /// <summary>Returns the completed aggregate, or the null value for an attribute.</summary>
    public RespValue Close()
    {
        var items = _items.Length == Count ? _items : _items[..Count];
        _items = [];
        return Type == RespType.Null ? default : RespValue.Aggregate(Type, items);
    }
}
