using System.Numerics;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Parses a format string of the Lua <c>struct</c> library, one item at a time.</summary>
internal ref struct StructFormat(LuaCall call, ReadOnlySpan<byte> rest)
{
    private const int MaxIntegerBytes = 32;

    /// <summary>The native alignment in bytes, which the <c>!</c> option selects by default.</summary>
    private const int NativeAlignment = 8;

    private readonly LuaCall _call = call;
    private ReadOnlySpan<byte> _rest = rest;
    private bool _isBigEndian;
    private int _alignment = 1;

    /// <summary>Gets the format character of the current item.</summary>
    public char Kind { get; private set; }

    /// <summary>Gets the size of the current item in bytes, or 0 if the size depends on the value.</summary>
    public int Size { get; private set; }

    /// <summary>Gets the number of padding bytes needed to align the current item.</summary>
    public int Padding { get; private set; }

    /// <summary>Advances to the next item. Returns <see langword="false"/> at the end of the format string.</summary>
    /// <param name="at">The byte offset of the item in the packed data, before padding.</param>
    public bool TryRead(int at)
    {
        while (!_rest.IsEmpty)
        {
            var option = (char)_rest[0];
            _rest = _rest[1..];
            switch (option)
            {
                case ' ':
                    continue;
                case '>':
                    _isBigEndian = true;
                    continue;
                case '<' or '=':
                    _isBigEndian = false;
                    continue;
                case '!':
                    _alignment = ReadNumber(NativeAlignment);
                    if (_alignment == 0 || !BitOperations.IsPow2(_alignment))
                    {
                        throw _call.Error("alignment is not a power of 2");
                    }

                    continue;
            }

            Kind = option;
            Size = option switch
            {
                'b' or 'B' or 'x' => 1,
                'h' or 'H' => 2,
                'l' or 'L' or 'T' or 'd' => 8,
                'f' => 4,
                's' => 0,
                'c' => ReadNumber(1),
                'i' or 'I' => ReadNumber(4),
                _ => throw _call.ArgumentError(0, $"invalid format option '{option}'"),
            };
            if (option is 'i' or 'I' && Size > MaxIntegerBytes)
            {
                throw _call.Error($"integral size {Size} is larger than limit of {MaxIntegerBytes}");
            }

            var alignment = Math.Min(Size, _alignment);
            Padding = option is 'c' or 's' or 'x' || alignment <= 1 ? 0 : (alignment - (at & (alignment - 1))) & (alignment - 1);
            return true;
        }

        return false;
    }

    /// <summary>Appends a number, using the current item's size and byte order.</summary>
    public readonly void Add(List<byte> result, ulong bits)
    {
        Span<byte> bytes = stackalloc byte[MaxIntegerBytes];
        var number = bytes[..Size];
        for (var i = 0; i < Size; i++)
        {
            number[_isBigEndian ? Size - 1 - i : i] = i < sizeof(ulong) ? (byte)(bits >> (8 * i)) : (byte)0;
        }

        result.AddRange(number);
    }

    /// <summary>Decodes a number, using the current item's type, size, and byte order.</summary>
    public readonly LuaValue Number(ReadOnlySpan<byte> bytes)
    {
        var bits = 0UL;
        for (var i = Math.Min(Size, sizeof(ulong)) - 1; i >= 0; i--)
        {
            bits = (bits << 8) | bytes[_isBigEndian ? Size - 1 - i : i];
        }

        var unused = Math.Max(0, 64 - (8 * Size));
        return Kind switch
        {
            'f' => BitConverter.UInt32BitsToSingle((uint)bits),
            'd' => BitConverter.UInt64BitsToDouble(bits),
            'b' or 'h' or 'l' or 'i' => (long)(bits << unused) >> unused,
            _ => bits,
        };
    }

    private int ReadNumber(int otherwise)
    {
        if (_rest.IsEmpty || !char.IsAsciiDigit((char)_rest[0]))
        {
            return otherwise;
        }

        var number = 0L;
        while (!_rest.IsEmpty && char.IsAsciiDigit((char)_rest[0]))
        {
            number = (number * 10) + _rest[0] - '0';
            _rest = _rest[1..];
            if (number > int.MaxValue)
            {
                throw _call.Error("integral size overflow");
            }
        }

        return (int)number;
    }
}
