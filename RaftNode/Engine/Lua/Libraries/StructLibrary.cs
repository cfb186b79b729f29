using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements the Lua <c>struct</c> library. See https://redis.io/docs/latest/develop/programmability/lua-api/#struct-library.
/// </summary>
internal static class StructLibrary
{
    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("struct");
        library.Add("pack", Pack);
        library.Add("unpack", Unpack);
        library.Add("size", Size);
    }

    private static int Pack(in LuaCall call)
    {
        var result = new List<byte>();
        var argument = 1;
        var format = new StructFormat(call, call.Text(0).Span);
        while (format.TryRead(result.Count))
        {
            result.AddRange(Enumerable.Repeat((byte)0, format.Padding));
            switch (format.Kind)
            {
                case 'f':
                    format.Add(result, BitConverter.SingleToUInt32Bits((float)call.Number(argument++)));
                    break;
                case 'd':
                    format.Add(result, BitConverter.DoubleToUInt64Bits(call.Number(argument++)));
                    break;
                case 's' or 'c':
                    AddText(call, result, format, argument++);
                    break;
                case 'x':
                    result.Add(0);
                    break;
                default:
                    var number = call.Number(argument++);
                    format.Add(result, number < 0 ? (ulong)(long)number : (ulong)number);
                    break;
            }
        }

        return call.Return(new LuaString([.. result]));
    }

    private static void AddText(in LuaCall call, List<byte> result, in StructFormat format, int argument)
    {
        var text = call.Text(argument);
        var size = format.Kind == 's' || format.Size == 0 ? text.Length : format.Size;
        if (text.Length < size)
        {
            throw call.ArgumentError(argument, "string too short");
        }

        result.AddRange(text.Span[..size]);
        if (format.Kind == 's')
        {
            result.Add(0);
        }
    }

    private static int Unpack(in LuaCall call)
    {
        var data = call.Text(1).Span;
        var at = call.Integer(2, 1) - 1;
        if (at < 0)
        {
            throw call.ArgumentError(2, "offset must be 1 or greater");
        }

        var values = new List<LuaValue>();
        var format = new StructFormat(call, call.Text(0).Span);
        while (format.TryRead((int)Math.Min(at, int.MaxValue)))
        {
            at += format.Padding;
            if (at > data.Length || format.Size > data.Length - at)
            {
                throw call.ArgumentError(1, "data string too short");
            }

            var rest = data[(int)at..];
            var size = format.Size;
            switch (format.Kind)
            {
                case 'x':
                    break;
                case 's':
                    size = rest.IndexOf((byte)0) + 1;
                    values.Add(size > 0 ? LuaString.Of(rest[..(size - 1)]) : throw call.Error("unfinished string in data"));
                    break;
                case 'c':
                    size = format.Size > 0 ? format.Size : TakeLength(call, values);
                    values.Add(size <= rest.Length ? LuaString.Of(rest[..size]) : throw call.ArgumentError(1, "data string too short"));
                    break;
                default:
                    values.Add(format.Number(rest[..size]));
                    break;
            }

            at += size;
        }

        if (values.Count >= LuaThread.MaxResults)
        {
            throw call.Error("too many results");
        }

        foreach (var value in values)
        {
            call.Return(value);
        }

        return values.Count + call.Return(at + 1);
    }

    /// <summary>Removes the previously unpacked value and returns it as the length of a <c>c0</c> string.</summary>
    private static int TakeLength(in LuaCall call, List<LuaValue> values)
    {
        if (values is not [.., { IsNumber: true } length])
        {
            throw call.Error("format 'c0' needs a previous size");
        }

        values.RemoveAt(values.Count - 1);
        return (int)Math.Clamp(length.Number, 0, int.MaxValue);
    }

    private static int Size(in LuaCall call)
    {
        var total = 0;
        var format = new StructFormat(call, call.Text(0).Span);
        while (format.TryRead(total))
        {
            if (format.Kind == 's')
            {
                throw call.ArgumentError(0, "option 's' has no fixed size");
            }

            if (format is { Kind: 'c', Size: 0 })
            {
                throw call.ArgumentError(0, "option 'c0' has no fixed size");
            }

            total += format.Padding + format.Size;
        }

        return call.Return(total);
    }
}
