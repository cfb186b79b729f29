using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Reads a sequence of MessagePack values.</summary>
internal ref struct MessagePackReader(LuaCall call, ReadOnlySpan<byte> rest)
{
    private readonly LuaCall _call = call;
    private ReadOnlySpan<byte> _rest = rest;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public readonly int Left => _rest.Length;

    public LuaValue Read()
    {
        _call.State.Step();
        if (!System.Runtime.CompilerServices.RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw _call.Error("Bad data format in input.");
        }

        var mark = Take(1)[0];
        return mark switch
        {
            <= 0x7f => mark,
            <= 0x8f => ReadMap(mark & 0xf),
            <= 0x9f => ReadArray(mark & 0xf),
            <= 0xbf => LuaString.Of(Take(mark & 0x1f)),
            0xc0 => default,
            0xc2 => LuaValue.False,
            0xc3 => LuaValue.True,
            0xca => BitConverter.UInt32BitsToSingle((uint)Number(4)),
            0xcb => BitConverter.UInt64BitsToDouble(Number(8)),
            0xcc => Number(1),
            0xcd => Number(2),
            0xce => Number(4),
            0xcf => Number(8),
            0xd0 => (sbyte)Number(1),
            0xd1 => (short)Number(2),
            0xd2 => (int)Number(4),
            0xd3 => (long)Number(8),
            0xd9 => LuaString.Of(Take(Number(1))),
            0xda => LuaString.Of(Take(Number(2))),
            0xdb => LuaString.Of(Take(Number(4))),
            0xdc => ReadArray(Number(2)),
            0xdd => ReadArray(Number(4)),
            0xde => ReadMap(Number(2)),
            0xdf => ReadMap(Number(4)),
            >= 0xe0 => (sbyte)mark,
            _ => throw _call.Error("Bad data format in input."),
        };
    }

    private LuaTable ReadArray(long length)
    {
        var table = new LuaTable();
        for (var i = 1; i <= length; i++)
        {
            table[i] = Read();
        }

        return table;
    }

    private LuaTable ReadMap(long length)
    {
        var table = new LuaTable();
        for (var i = 0L; i < length; i++)
        {
            var key = Read();
            var value = Read();
            _call.Thread.CheckWritable(table, key);
            table.Slot(key) = value;
        }

        return table;
    }

    private LuaTable ReadArray(ulong length) => ReadArray((long)length);

    private LuaTable ReadMap(ulong length) => ReadMap((long)length);

    private ulong Number(int size)
    {
        var number = 0UL;
        foreach (var value in Take(size))
        {
            number = (number << 8) | value;
        }

        return number;
    }

    private ReadOnlySpan<byte> Take(ulong count) => Take((int)Math.Min(count, int.MaxValue));

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > _rest.Length)
        {
            throw _call.Error("Missing bytes in input.");
        }

        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }
}
