using System.Buffers.Binary;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements the Lua <c>cmsgpack</c> library. See https://redis.io/docs/latest/develop/programmability/lua-api/#cmsgpack-library.
/// </summary>
internal static class MessagePackLibrary
{
    /// <summary>The maximum nesting depth of packed tables. Tables that are nested more deeply are packed as nil.</summary>
    private const int MaxDepth = 16;

    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("cmsgpack");
        library.Add("pack", Pack);
        library.Add("unpack", static (in call) => Unpack(call, limit: int.MaxValue, offset: 0, returnsOffset: false));
        library.Add("unpack_one", static (in call) => Unpack(call, limit: 1, (int)call.Integer(1, 0), returnsOffset: true));
        library.Add("unpack_limit", static (in call) => Unpack(call, (int)call.Integer(1), (int)call.Integer(2, 0), returnsOffset: true));
        library[LuaString.Of("_NAME"u8)] = LuaString.Of("cmsgpack"u8);
        library[LuaString.Of("_VERSION"u8)] = LuaString.Of("lua-cmsgpack 0.4.0"u8);
        library[LuaString.Of("_COPYRIGHT"u8)] = LuaString.Of("Copyright (C) 2012, Salvatore Sanfilippo"u8);
        library[LuaString.Of("_DESCRIPTION"u8)] = LuaString.Of("MessagePack C implementation for Lua"u8);
    }

    private static int Pack(in LuaCall call)
    {
        if (call.Count == 0)
        {
            throw call.ArgumentError(-1, "MessagePack pack needs input.");
        }

        var result = new List<byte>();
        for (var i = 0; i < call.Count; i++)
        {
            Add(call, result, call[i], 0);
        }

        return call.Return(new LuaString([.. result]));
    }

    private static void Add(in LuaCall call, List<byte> result, in LuaValue value, int depth)
    {
        call.State.Step();
        if (value.IsNumber)
        {
            AddNumber(result, value.Number);
        }
        else if (value.Is<LuaString>(out var text))
        {
            AddLength(result, text.Length, small: 32, 0xa0, 0xd9, 0xda, 0xdb);
            result.AddRange(text.Span);
        }
        else if (value.Is<LuaTable>(out var table) && depth < MaxDepth)
        {
            AddTable(call, result, table, depth + 1);
        }
        else
        {
            result.Add(value.Type != LuaType.Boolean ? (byte)0xc0 : value.IsFalse ? (byte)0xc2 : (byte)0xc3);
        }
    }

    private static void AddTable(in LuaCall call, List<byte> result, LuaTable table, int depth)
    {
        var (greatest, count, isArray) = (0.0, 0, true);
        LuaValue key = default;
        while (table.Next(ref key, out _) == true)
        {
            isArray &= key.IsNumber && key.Number > 0 && Math.Floor(key.Number) == key.Number;
            greatest = Math.Max(greatest, key.Number);
            count++;
        }

        if (isArray && greatest == count)
        {
            AddLength(result, count, small: 16, 0x90, 0, 0xdc, 0xdd);
            for (var i = 1; i <= count; i++)
            {
                Add(call, result, table[i], depth);
            }

            return;
        }

        AddLength(result, count, small: 16, 0x80, 0, 0xde, 0xdf);
        key = default;
        while (table.Next(ref key, out var value) == true)
        {
            Add(call, result, key, depth);
            Add(call, result, value, depth);
        }
    }

    private static void AddNumber(List<byte> result, double number)
    {
        if (number is < long.MinValue or >= long.MaxValue || Math.Floor(number) != number)
        {
            if ((float)number == number)
            {
                result.Add(0xca);
                AddBytes(result, BitConverter.SingleToUInt32Bits((float)number), sizeof(float));
            }
            else
            {
                result.Add(0xcb);
                AddBytes(result, BitConverter.DoubleToUInt64Bits(number), sizeof(double));
            }

            return;
        }

        var integer = (long)number;
        var (mark, size) = integer switch
        {
            >= -32 and <= 127 => (0, 1),
            >= 0 and <= byte.MaxValue => (0xcc, 1),
            >= 0 and <= ushort.MaxValue => (0xcd, 2),
            >= 0 and <= uint.MaxValue => (0xce, 4),
            >= 0 => (0xcf, 8),
            >= sbyte.MinValue => (0xd0, 1),
            >= short.MinValue => (0xd1, 2),
            >= int.MinValue => (0xd2, 4),
            _ => (0xd3, 8),
        };
        if (mark != 0)
        {
            result.Add((byte)mark);
        }

        AddBytes(result, (ulong)integer, size);
    }

    /// <summary>
    /// Writes a MessagePack length header. A small length is embedded in the type byte, and a larger length follows it in 1, 2, or 4 bytes.
    /// Pass 0 as <paramref name="oneByte"/> for types that have no 1-byte form.
    /// </summary>
    private static void AddLength(List<byte> result, int length, int small, byte mark, byte oneByte, byte twoBytes, byte fourBytes)
    {
        if (length < small)
        {
            result.Add((byte)(mark | length));
            return;
        }

        var (next, size) = length <= byte.MaxValue && oneByte != 0 ? (oneByte, 1)
            : length <= ushort.MaxValue ? (twoBytes, 2) : (fourBytes, 4);
        result.Add(next);
        AddBytes(result, (ulong)length, size);
    }

    private static void AddBytes(List<byte> result, ulong bits, int size)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, bits);
        result.AddRange(bytes[^size..]);
    }

    private static int Unpack(in LuaCall call, int limit, int offset, bool returnsOffset)
    {
        var text = call.Text(0);
        if (offset < 0 || limit < 0)
        {
            throw call.Error($"Invalid request to unpack with offset of {offset} and limit of {text.Length}.");
        }

        if (offset > text.Length)
        {
            throw call.Error($"Start offset {offset} greater than input length {text.Length}.");
        }

        var reader = new MessagePackReader(call, text.Span[offset..]);
        var values = new List<LuaValue>();
        while (!reader.IsAtEnd && values.Count < limit)
        {
            values.Add(reader.Read());
        }

        if (values.Count > LuaThread.MaxResults)
        {
            throw call.Error("too many results to unpack");
        }

        if (returnsOffset)
        {
            call.Return(reader.IsAtEnd ? -1 : text.Length - reader.Left);
        }

        foreach (var value in values)
        {
            call.Return(value);
        }

        return values.Count + (returnsOffset ? 1 : 0);
    }
}
