using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Stores the fields and values of a large hash in a hash table.</summary>
/// <remarks>The layout of each block is <c>field length (4), value length (4), field, value</c>.</remarks>
internal sealed class FieldTable : IStoredTable, ITimedValue
{
    private const int HeaderBytes = 8;

    /// <summary>The maximum number of attempts to pick a random unexpired field before falling back to a full scan.</summary>
    private const int MaxPicks = 100;

    private readonly HashIndex<FieldLayout> _index = new();

    /// <summary>
    /// The fields that have a TTL, scored by expiration time, or <see langword="null"/> if the hash doesn't track any TTLs.
    /// </summary>
    private RankedSet? _times;

    public int Count => HiddenUntil == 0 ? _index.Count : _index.Count - _times!.CountBelow(HiddenUntil, orEqual: true);

    public int Pieces => _index.Count;

    public long HiddenUntil { get; set; }

    public IIndexWatcher? Watcher
    {
        set => _index.Watcher = value;
    }

    /// <summary>Gets a value indicating whether any field has, or recently had, a TTL.</summary>
    public bool HasTimes => _times is not null;

    public long FirstEnd => _times is { Count: > 0 } times ? (long)times.At(0).Score : long.MaxValue;

    public long LastEnd =>
        _times is { Count: > 0 } times && times.Count == _index.Count ? (long)times.At(times.Count - 1).Score : long.MaxValue;

    public static ReadOnlySpan<byte> FieldOf(Address block) => FieldLayout.KeyOf(block);

    public static ReadOnlySpan<byte> ValueOf(Address block)
    {
        var start = HeaderBytes + block.Field<int>(0);
        return block.Span(start + block.Field<int>(sizeof(int)))[start..];
    }

    /// <summary>
    /// Returns the block that holds a field, or <see cref="Address.None"/> if the field is missing or hidden because it has expired.
    /// </summary>
    public Address Find(ReadOnlySpan<byte> field)
    {
        var block = _index.Find(field, HashIndex<FieldLayout>.HashOf(field));
        return HiddenUntil == 0 || block.IsNone || !IsHidden(block) ? block : default;
    }

    /// <summary>Returns a field's expiration time in Unix milliseconds, or 0 if the field has no TTL.</summary>
    public long EndOf(ReadOnlySpan<byte> field) =>
        _times is { } times
            && times.Find(field, out _) is { IsNone: false } block
            && (long)RankedSet.ScoreOf(block) is var end
            && end > HiddenUntil
            ? end
            : 0;

    /// <summary>Sets the expiration time of an existing field, in Unix milliseconds. A value of 0 removes the TTL.</summary>
    public void SetEnd(ReadOnlySpan<byte> field, long endsAt)
    {
        var block = Find(field);
        _index.BeginChange(block);
        NoteEnd(field, endsAt);
        _index.EndChange(block);
    }

    public byte[] RemoveFirst()
    {
        var field = RankedSet.MemberOf(_times!.At(0).Block).ToArray();
        Remove(field);
        return field;
    }

    public void ForgetTimes()
    {
        _times?.Free();
        _times = null;
    }

    /// <summary>
    /// Sets a field and returns whether it was added. Overwriting a field clears its TTL unless <paramref name="keepsEnd"/> is set.
    /// </summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsEnd = false)
    {
        var hash = HashIndex<FieldLayout>.HashOf(field);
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
        var oldBytes = BytesOf(old);
        var newBytes = checked(HeaderBytes + field.Length + value.Length);
        var changed = oldBytes == newBytes ? old : Heap.Resize(old, oldBytes, newBytes);
        SetValue(changed, value);
        if (!keepsEnd)
        {
            NoteEnd(field, 0);
        }

        _index.EndChange(old, changed, hash);
        return false;
    }

    /// <summary>Removes a field. Returns <see langword="false"/> if the field doesn't exist.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        var hash = HashIndex<FieldLayout>.HashOf(field);
        var block = _index.Find(field, hash);
        if (block.IsNone)
        {
            return false;
        }

        _index.Remove(block, hash);
        NoteEnd(field, 0);
        Heap.Free(block, BytesOf(block));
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
        for (var i = 0; i < MaxPicks; i++)
        {
            if (_index.Pick(random.Next) is var block && !IsHidden(block))
            {
                return block;
            }
        }

        var shown = new List<Address>(Count);
        Blocks.ForEach(Scan, shown.Add);
        return shown[random.Next(shown.Count)];
    }

    public IStoredValue Copy()
    {
        var copy = new FieldTable();
        Blocks.ForEach(_index.Scan, block => copy.Set(FieldOf(block), ValueOf(block)));
        copy._times = (RankedSet?)_times?.Copy();
        return copy;
    }

    public long BytesTaken(long samples) =>
        _index.Bytes + SampledBytes.Of(_index.Scan, Count, samples, BytesOf) + (_times?.BytesTaken(samples) ?? 0);

    public void Free()
    {
        Blocks.ForEach(_index.Scan, static block => Heap.Free(block, BytesOf(block)));
        _index.Free();
        ForgetTimes();
    }

    private bool IsHidden(Address block) =>
        HiddenUntil > 0 && _times!.Find(FieldOf(block), out _) is { IsNone: false } end && RankedSet.ScoreOf(end) <= HiddenUntil;

    private void NoteEnd(ReadOnlySpan<byte> field, long endsAt)
    {
        if (_times is null && endsAt == 0)
        {
            return;
        }

        _times ??= new RankedSet();
        var block = _times.Find(field, out var hash);
        if (block.IsNone && endsAt != 0)
        {
            _times.Add(field, hash, endsAt);
        }
        else if (!block.IsNone && endsAt != 0)
        {
            _times.SetScore(block, endsAt);
        }
        else if (!block.IsNone)
        {
            _times.Remove(block);
        }
    }

    private static int BytesOf(Address block) => HeaderBytes + block.Field<int>(0) + block.Field<int>(sizeof(int));

    private static void SetValue(Address block, ReadOnlySpan<byte> value)
    {
        block.Field<int>(sizeof(int)) = value.Length;
        var start = HeaderBytes + block.Field<int>(0);
        value.CopyTo(block.Span(start + value.Length)[start..]);
    }

    private readonly struct FieldLayout : IBlockLayout
    {
        public static ReadOnlySpan<byte> KeyOf(Address block) => block.Span(HeaderBytes + block.Field<int>(0))[HeaderBytes..];
    }
}
