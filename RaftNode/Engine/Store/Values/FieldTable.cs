using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Stores the fields and values of a large hash in a hash table.</summary>
/// <remarks>The layout of each block is <c>field length (4), value length (4), field, value</c>.</remarks>
internal sealed class FieldTable : IStoredTable, IExpiringElements
{
    private const int HeaderBytes = 8;

    /// <summary>The maximum number of attempts to pick a random unexpired field before falling back to a full scan.</summary>
    private const int MaxPickAttempts = 100;

    private readonly HashIndex<FieldLayout> _index = new();

    /// <summary>
    /// The fields that have a TTL, scored by expiration time, or <see langword="null"/> if the hash doesn't track any TTLs.
    /// </summary>
    private RankedSet? _expiries;

    public int Count => HiddenUntil == 0 ? _index.Count : _index.Count - _expiries!.CountBelow(HiddenUntil, orEqual: true);

    public int AllocationCount => _index.Count;

    public long HiddenUntil { get; set; }

    public IIndexWatcher? Watcher
    {
        set => _index.Watcher = value;
    }

    /// <summary>Gets a value indicating whether any field has, or recently had, a TTL.</summary>
    public bool HasTtls => _expiries is not null;

    public long EarliestExpiry => _expiries is { Count: > 0 } times ? (long)times.At(0).Score : long.MaxValue;

    public long LatestExpiry =>
        _expiries is { Count: > 0 } times && times.Count == _index.Count ? (long)times.At(times.Count - 1).Score : long.MaxValue;

    public static ReadOnlySpan<byte> GetField(Address block) => FieldLayout.GetKey(block);

    public static ReadOnlySpan<byte> GetValue(Address block)
    {
        var start = HeaderBytes + block.Field<int>(0);
        return block.Span(start + block.Field<int>(sizeof(int)))[start..];
    }

    /// <summary>
    /// Returns the block that holds a field, or <see cref="Address.None"/> if the field is missing or hidden because it has expired.
    /// </summary>
    public Address Find(ReadOnlySpan<byte> field)
    {
        var block = _index.Find(field, HashIndex<FieldLayout>.ComputeHash(field));
        return HiddenUntil == 0 || block.IsNone || !IsHidden(block) ? block : default;
    }

    /// <summary>Returns a field's expiration time in Unix milliseconds, or 0 if the field has no TTL.</summary>
    public long GetExpiry(ReadOnlySpan<byte> field) =>
        _expiries is { } times
            && times.Find(field, out _) is { IsNone: false } block
            && (long)RankedSet.GetScore(block) is var end
            && end > HiddenUntil
            ? end
            : 0;

    /// <summary>Sets the expiration time of an existing field, in Unix milliseconds. A value of 0 removes the TTL.</summary>
    public void SetExpiry(ReadOnlySpan<byte> field, long expiresAt)
    {
        var block = Find(field);
        _index.BeginChange(block);
        UpdateExpiry(field, expiresAt);
        _index.EndChange(block);
    }

    public byte[] RemoveEarliest()
    {
        var field = RankedSet.GetMember(_expiries!.At(0).Block).ToArray();
        Remove(field);
        return field;
    }

    public void FreeExpiryIndex()
    {
        _expiries?.Free();
        _expiries = null;
    }

    /// <summary>
    /// Sets a field and returns whether it was added. Overwriting a field clears its TTL unless <paramref name="keepTtl"/> is set.
    /// </summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepTtl = false)
    {
        var hash = HashIndex<FieldLayout>.ComputeHash(field);
        var old = _index.Find(field, hash);
        if (old.IsNone)
        {
            var block = Heap.Allocate(checked(HeaderBytes + field.Length + value.Length));
            block.Field<int>(0) = field.Length;
            field.CopyTo(block.Span(HeaderBytes + field.Length)[HeaderBytes..]);
            SetValue(block, value);
            _index.Add(block, hash);
            return true;
        }

        _index.BeginChange(old);
        var oldBytes = GetBlockBytes(old);
        var newBytes = checked(HeaderBytes + field.Length + value.Length);
        var changed = oldBytes == newBytes ? old : Heap.Resize(old, oldBytes, newBytes);
        SetValue(changed, value);
        if (!keepTtl)
        {
            UpdateExpiry(field, 0);
        }

        _index.EndChange(old, changed, hash);
        return false;
    }

    /// <summary>Removes a field. Returns <see langword="false"/> if the field doesn't exist.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        var hash = HashIndex<FieldLayout>.ComputeHash(field);
        var block = _index.Find(field, hash);
        if (block.IsNone)
        {
            return false;
        }

        _index.Remove(block, hash);
        UpdateExpiry(field, 0);
        Heap.Free(block, GetBlockBytes(block));
        return true;
    }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    public ulong Scan(ulong cursor, List<Address> visited)
    {
        var known = visited.Count;
        var next = _index.Scan(cursor, visited);
        for (var i = visited.Count - 1; i >= known && HiddenUntil > 0; i--)
        {
            if (IsHidden(visited[i]))
            {
                visited.RemoveAt(i);
            }
        }

        return next;
    }

    public ulong ScanOnce(ulong cursor, List<Address> visited) => _index.ScanOnce(cursor, visited);

    /// <inheritdoc cref="HashIndex{TLayout}.Pick"/>
    public Address Pick(Random random)
    {
        for (var i = 0; i < MaxPickAttempts; i++)
        {
            if (_index.Pick(random.Next) is var block && !IsHidden(block))
            {
                return block;
            }
        }

        var visible = new List<Address>(Count);
        Blocks.ForEach(Scan, visible.Add);
        return visible[random.Next(visible.Count)];
    }

    public IStoredValue Copy()
    {
        var copy = new FieldTable();
        Blocks.ForEach(_index.Scan, block => copy.Set(GetField(block), GetValue(block)));
        copy._expiries = (RankedSet?)_expiries?.Copy();
        return copy;
    }

    public long GetMemoryUsage(long samples) =>
        _index.Bytes + MemorySampler.Estimate(_index.Scan, Count, samples, GetBlockBytes) + (_expiries?.GetMemoryUsage(samples) ?? 0);

    public void Free()
    {
        Blocks.ForEach(_index.Scan, static block => Heap.Free(block, GetBlockBytes(block)));
        _index.Free();
        FreeExpiryIndex();
    }

    private bool IsHidden(Address block) =>
        HiddenUntil > 0 && _expiries!.Find(GetField(block), out _) is { IsNone: false } end && RankedSet.GetScore(end) <= HiddenUntil;

    private void UpdateExpiry(ReadOnlySpan<byte> field, long expiresAt)
    {
        if (_expiries is null && expiresAt == 0)
        {
            return;
        }

        _expiries ??= new RankedSet();
        var block = _expiries.Find(field, out var hash);
        if (block.IsNone && expiresAt != 0)
        {
            _expiries.Add(field, hash, expiresAt);
        }
        else if (!block.IsNone && expiresAt != 0)
        {
            _expiries.SetScore(block, expiresAt);
        }
        else if (!block.IsNone)
        {
            _expiries.Remove(block);
        }
    }

    private static int GetBlockBytes(Address block) => HeaderBytes + block.Field<int>(0) + block.Field<int>(sizeof(int));

    private static void SetValue(Address block, ReadOnlySpan<byte> value)
    {
        block.Field<int>(sizeof(int)) = value.Length;
        var start = HeaderBytes + block.Field<int>(0);
        value.CopyTo(block.Span(start + value.Length)[start..]);
    }

    private readonly struct FieldLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> GetKey(Address block) => block.Span(HeaderBytes + block.Field<int>(0))[HeaderBytes..];
    }
}
