using System.Numerics;
using System.Runtime.CompilerServices;

namespace RaftNode.Lua.Values;

/// <summary>
/// Represents a Lua table, which has an array part for integer keys starting at 1 and a hash part for other keys. The layout matches Lua
/// 5.1 because scripts can observe the iteration order.
/// </summary>
internal sealed class LuaTable
{
    private const int None = -1;

    /// <summary>
    /// The number of power-of-two size classes for the array part. Only integer keys up to 2^26 are candidates for the array.
    /// </summary>
    private const int ArrayPowers = 27;

    private LuaValue[] _array;
    private Node[] _nodes;

    /// <summary>The index at which the downward search for a free hash node resumes. All nodes at or above this index are in use.</summary>
    private int _firstTaken;

    /// <summary>Creates a table with preallocated capacity.</summary>
    /// <param name="elements">The size of the array part.</param>
    /// <param name="fields">The number of keys to reserve in the hash part.</param>
    public LuaTable(int elements = 0, int fields = 0)
    {
        _array = elements == 0 ? [] : new LuaValue[elements];
        _nodes = NewNodes(fields);
        _firstTaken = _nodes.Length;
    }

    public LuaTable? Metatable { get; set; }

    /// <summary>Gets or sets a value indicating whether scripts are prevented from modifying the table.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>
    /// Gets the result of the Lua length operator: an index <c>n</c> such that element <c>n</c> isn't nil and element <c>n + 1</c> is nil.
    /// The result can be 0 if element 1 is nil.
    /// </summary>
    public int Length
    {
        get
        {
            var end = _array.Length;
            if (end == 0 || !_array[end - 1].IsNil)
            {
                return _nodes.Length == 0 ? end : BorderAmongNodes(end);
            }

            var start = 0;
            while (end - start > 1)
            {
                var middle = (start + end) / 2;
                (start, end) = _array[middle - 1].IsNil ? (start, middle) : (middle, end);
            }

            return start;
        }
    }

    public LuaValue this[int key]
    {
        get => (uint)(key - 1) < (uint)_array.Length ? _array[key - 1] : FindNumber(key);
        set => Slot(key) = value;
    }

    public LuaValue this[LuaString key]
    {
        get
        {
            var nodes = _nodes;
            if (nodes.Length == 0)
            {
                return default;
            }

            var i = (int)(key.Hash & (uint)(nodes.Length - 1));
            do
            {
                ref var node = ref nodes[i];
                if (node.Key.Is<LuaString>(out var text) && text.Equals(key))
                {
                    return node.Value;
                }

                i = node.Next;
            }
            while (i != None);
            return default;
        }

        set => Slot(key) = value;
    }

    /// <summary>Returns the value for a key, or nil if the key doesn't exist.</summary>
    public LuaValue Get(in LuaValue key)
    {
        if (key.Is<LuaString>(out var text))
        {
            return this[text];
        }

        if (key.IsNumber && IsInteger(key.Number, out var integer))
        {
            return this[integer];
        }

        return key.IsNil ? default : Find(key) is >= 0 and var i ? _nodes[i].Value : default;
    }

    /// <summary>Returns a reference to the value for a key, adding the key if it doesn't exist. The key must not be nil or NaN.</summary>
    public ref LuaValue Slot(in LuaValue key)
    {
        if (key.IsNumber && IsInteger(key.Number, out var integer) && (uint)(integer - 1) < (uint)_array.Length)
        {
            return ref _array[integer - 1];
        }

        var found = Find(key);
        return ref found >= 0 ? ref _nodes[found].Value : ref Add(key);
    }

    /// <summary>Grows the array part to at least the given size.</summary>
    public void Reserve(int elements)
    {
        if (elements > _array.Length)
        {
            Resize(elements, _nodes.Length);
        }
    }

    /// <summary>Advances to the next key-value pair, like the Lua <c>next</c> function.</summary>
    /// <param name="key">On input, the previous key, or nil to start. On output, the next key.</param>
    /// <param name="value">The value of the next key.</param>
    /// <returns>
    /// <see langword="true"/> if a pair was found, <see langword="false"/> at the end of the table, or <see langword="null"/> if the
    /// previous key doesn't exist.
    /// </returns>
    public bool? Next(ref LuaValue key, out LuaValue value)
    {
        value = default;
        var at = 0;
        if (!key.IsNil)
        {
            if (key.IsNumber && IsInteger(key.Number, out var integer) && (uint)(integer - 1) < (uint)_array.Length)
            {
                at = integer;
            }
            else
            {
                var found = Find(key);
                if (found < 0)
                {
                    return null;
                }

                at = _array.Length + found + 1;
            }
        }

        for (; at < _array.Length; at++)
        {
            if (!_array[at].IsNil)
            {
                key = at + 1;
                value = _array[at];
                return true;
            }
        }

        for (at -= _array.Length; at < _nodes.Length; at++)
        {
            if (!_nodes[at].Value.IsNil)
            {
                key = _nodes[at].Key;
                value = _nodes[at].Value;
                return true;
            }
        }

        return false;
    }

    private static bool IsInteger(double number, out int integer)
    {
        integer = (int)number;
        return integer == number;
    }

    private static Node[] NewNodes(int count)
    {
        if (count == 0)
        {
            return [];
        }

        var nodes = new Node[BitOperations.RoundUpToPowerOf2((uint)count)];
        foreach (ref var node in nodes.AsSpan())
        {
            node.Next = None;
        }

        return nodes;
    }

    private LuaValue FindNumber(double key) => Find(key) is >= 0 and var i ? _nodes[i].Value : default;

    private int Find(in LuaValue key)
    {
        if (_nodes.Length == 0)
        {
            return None;
        }

        var i = GetMainPosition(key);
        while (i != None && !_nodes[i].Key.RawEquals(key))
        {
            i = _nodes[i].Next;
        }

        return i;
    }

    /// <summary>Returns a key's main position, which is the index of the node that the key hashes to.</summary>
    private int GetMainPosition(in LuaValue key)
    {
        var last = (uint)(_nodes.Length - 1);
        if (key.Is<LuaString>(out var text))
        {
            return (int)(text.Hash & last);
        }

        if (key.IsNumber)
        {
            var bits = BitConverter.DoubleToUInt64Bits(key.Number);
            return key.Number == 0 ? 0 : (int)(((uint)bits + (uint)(bits >> 32)) % (last | 1));
        }

        return key.Type == LuaType.Boolean
            ? (int)((key.IsFalse ? 0u : 1u) & last)
            : (int)((uint)RuntimeHelpers.GetHashCode(key.As<object>()) % (last | 1));
    }

    private ref LuaValue Add(in LuaValue key)
    {
        if (_nodes.Length == 0)
        {
            return ref Grow(key);
        }

        var home = GetMainPosition(key);
        if (!_nodes[home].Value.IsNil)
        {
            var free = TakeFree();
            if (free == None)
            {
                return ref Grow(key);
            }

            var homeOfOther = GetMainPosition(_nodes[home].Key);
            if (homeOfOther == home)
            {
                _nodes[free].Next = _nodes[home].Next;
                _nodes[home].Next = free;
                home = free;
            }
            else
            {
                // The colliding key isn't in its own main position, so move it to the free node.
                while (_nodes[homeOfOther].Next != home)
                {
                    homeOfOther = _nodes[homeOfOther].Next;
                }

                _nodes[homeOfOther].Next = free;
                _nodes[free] = _nodes[home];
                _nodes[home] = new Node { Next = None };
            }
        }

        _nodes[home].Key = key;
        return ref _nodes[home].Value;
    }

    private int TakeFree()
    {
        while (_firstTaken > 0)
        {
            _firstTaken--;
            if (_nodes[_firstTaken].Key.IsNil)
            {
                return _firstTaken;
            }
        }

        return None;
    }

    /// <summary>Rehashes the table to make room for a new key. The array part is sized so that it is more than half full.</summary>
    private ref LuaValue Grow(in LuaValue key)
    {
        Span<int> counts = stackalloc int[ArrayPowers];
        counts.Clear();
        var total = 1;
        var integers = Count(key, counts);
        for (var i = 0; i < _array.Length; i++)
        {
            if (!_array[i].IsNil)
            {
                total++;
                integers += Count(i + 1, counts);
            }
        }

        foreach (ref var node in _nodes.AsSpan())
        {
            if (!node.Value.IsNil)
            {
                total++;
                integers += Count(node.Key, counts);
            }
        }

        var (size, elements) = ArraySize(counts, integers);
        Resize(size, total - elements);
        return ref Slot(key);
    }

    /// <summary>
    /// Adds a key to a histogram of power-of-two ranges if the key is a candidate for the array part. Returns 1 if the key was counted, or
    /// 0 otherwise.
    /// </summary>
    private static int Count(in LuaValue key, Span<int> counts)
    {
        if (!key.IsNumber || !IsInteger(key.Number, out var integer) || integer is < 1 or > 1 << (ArrayPowers - 1))
        {
            return 0;
        }

        counts[BitOperations.Log2((uint)integer) + (BitOperations.IsPow2(integer) ? 0 : 1)]++;
        return 1;
    }

    private static (int Size, int Elements) ArraySize(ReadOnlySpan<int> counts, int integers)
    {
        var (size, elements, sum) = (0, 0, 0);
        for (var (i, power) = (0, 1); power / 2 < integers && i < counts.Length; i++, power *= 2)
        {
            sum += counts[i];
            if (counts[i] > 0 && sum > power / 2)
            {
                (size, elements) = (power, sum);
            }

            if (sum == integers)
            {
                break;
            }
        }

        return (size, elements);
    }

    private void Resize(int elements, int fields)
    {
        var (array, nodes) = (_array, _nodes);
        if (elements != array.Length)
        {
            _array = new LuaValue[elements];
            Array.Copy(array, _array, Math.Min(elements, array.Length));
        }

        _nodes = NewNodes(fields);
        _firstTaken = _nodes.Length;
        for (var i = elements; i < array.Length; i++)
        {
            if (!array[i].IsNil)
            {
                Slot(i + 1) = array[i];
            }
        }

        for (var i = nodes.Length - 1; i >= 0; i--)
        {
            if (!nodes[i].Value.IsNil)
            {
                Slot(nodes[i].Key) = nodes[i].Value;
            }
        }
    }

    private int BorderAmongNodes(int last)
    {
        var (start, end) = (last, last + 1);
        while (!this[end].IsNil)
        {
            start = end;
            if (end > int.MaxValue / 2)
            {
                // Only a deliberately crafted table reaches this point. Fall back to a linear search.
                for (start = 1; !this[start].IsNil; start++)
                {
                }

                return start - 1;
            }

            end *= 2;
        }

        while (end - start > 1)
        {
            var middle = (start + end) / 2;
            (start, end) = this[middle].IsNil ? (start, middle) : (middle, end);
        }

        return start;
    }

    private struct Node
    {
        public LuaValue Key;
        public LuaValue Value;
        public int Next;
    }
}
