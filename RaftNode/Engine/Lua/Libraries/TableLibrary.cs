using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Implements the Lua <c>table</c> library. See https://www.lua.org/manual/5.1/manual.html#5.5.</summary>
internal static class TableLibrary
{
    /// <summary>The size of a table element in bytes, used to estimate the cost of shifting elements in execution steps.</summary>
    private const int ElementBytes = 16;

    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("table");
        library.Add("concat", Concat);
        library.Add("foreach", ForEach);
        library.Add("foreachi", ForEachElement);
        library.Add("getn", static (in call) => call.Return(call.Table(0).Length));
        library.Add("insert", Insert);
        library.Add("maxn", GreatestKey);
        library.Add("remove", Remove);
        library.Add("setn", static (in call) => throw call.Error("'setn' is obsolete"));
        library.Add("sort", Sort);
    }

    private static int Concat(in LuaCall call)
    {
        var table = call.Table(0);
        var separator = call.TextOrNull(1) ?? LuaString.Empty;
        var first = call.Integer(2, 1);
        var last = call[3].IsNil ? table.Length : call.Integer(3);
        var result = new List<byte>();
        for (var i = first; i <= last; i++)
        {
            var value = table[(int)i];
            var text = LuaThread.ToLuaString(value)
                ?? throw call.Error($"invalid value ({value.TypeName}) at index {i} in table for 'concat'");
            result.AddRange(text.Span);
            if (i < last)
            {
                result.AddRange(separator.Span);
            }

            if (result.Count > LuaThread.MaxStringBytes)
            {
                throw call.Error("string length overflow");
            }
        }

        return call.Return(new LuaString([.. result]));
    }

    private static int ForEach(in LuaCall call)
    {
        var table = call.Table(0);
        var function = call.Function(1);
        LuaValue key = default;
        while (table.Next(ref key, out var value) == true)
        {
            var result = call.Thread.CallOne(function, key, value);
            if (!result.IsNil)
            {
                return call.Return(result);
            }
        }

        return 0;
    }

    private static int ForEachElement(in LuaCall call)
    {
        var table = call.Table(0);
        var function = call.Function(1);
        var count = table.Length;
        for (var i = 1; i <= count; i++)
        {
            var result = call.Thread.CallOne(function, i, table[i]);
            if (!result.IsNil)
            {
                return call.Return(result);
            }
        }

        return 0;
    }

    private static int GreatestKey(in LuaCall call)
    {
        var (table, greatest) = (call.Table(0), 0.0);
        LuaValue key = default;
        while (table.Next(ref key, out _) == true)
        {
            greatest = key.IsNumber ? Math.Max(greatest, key.Number) : greatest;
        }

        return call.Return(greatest);
    }

    private static int Insert(in LuaCall call)
    {
        var table = call.Table(0);
        var end = table.Length + 1;
        var position = call.Count switch
        {
            2 => end,
            3 => (int)call.Integer(1),
            _ => throw call.Error("wrong number of arguments to 'insert'"),
        };
        call.Thread.CheckWritable(table, end);
        call.State.Step(ElementBytes * Math.Clamp(end - position, 0, int.MaxValue / ElementBytes));
        for (var i = Math.Max(end, position); i > position; i--)
        {
            table[i] = table[i - 1];
        }

        table[position] = call[call.Count - 1];
        return 0;
    }

    private static int Remove(in LuaCall call)
    {
        var table = call.Table(0);
        var end = table.Length;
        var position = (int)call.Integer(1, end);
        if (position < 1 || position > end)
        {
            return 0;
        }

        call.Thread.CheckWritable(table, end);
        call.State.Step(ElementBytes * Math.Min(end - position, int.MaxValue / ElementBytes));
        var removed = table[position];
        for (; position < end; position++)
        {
            table[position] = table[position + 1];
        }

        table[end] = default;
        return call.Return(removed);
    }

    private static int Sort(in LuaCall call)
    {
        var table = call.Table(0);
        var comparer = call[1].IsNil ? null : call.Function(1);
        call.Thread.CheckWritable(table, 1);
        new TableSort(call.Thread, table, comparer).Run(1, table.Length);
        return 0;
    }
}
