using System.Runtime.CompilerServices;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements the Lua base library, which provides the global functions. See https://www.lua.org/manual/5.1/manual.html#5.1.
/// </summary>
internal static class BaseLibrary
{
    private const int BytesPerKilobyte = 1024;

    /// <summary>The base of the fake addresses that <c>tostring</c> prints for objects, chosen to resemble C pointers.</summary>
    private const long FirstAddress = 0x7f00_0000_0000;

    /// <summary>
    /// The first byte of a precompiled Lua chunk. Loading bytecode is rejected because it could be used to escape the script sandbox.
    /// </summary>
    private const byte BytecodeSignature = 27;

    public static void AddTo(LuaState state)
    {
        var globals = state.Globals;
        globals[LuaString.Of("_G"u8)] = globals;
        globals[LuaString.Of("_VERSION"u8)] = LuaString.Of("Lua 5.1"u8);
        globals.Add("assert", static (in call) =>
            call.Any(0).IsFalse
                ? throw call.Error((call.TextOrNull(1) ?? LuaString.Of("assertion failed!"u8)).ToString())
                : ReturnAll(call, 0));
        globals.Add("collectgarbage", CollectGarbage);
        globals.Add("error", Error);
        globals.Add("gcinfo", static (in call) => call.Return(GC.GetTotalMemory(forceFullCollection: false) / BytesPerKilobyte));
        globals.Add("getmetatable", GetMetatable);
        var step = new LuaBuiltin(NextElement);
        globals.Add("ipairs", (in call) =>
        {
            var table = call.Table(0);
            return call.Return(step) + call.Return(table) + call.Return(0);
        });
        globals.Add("load", Load);
        globals.Add("loadstring", LoadString);
        var next = state.Next = globals.Add("next", Next);
        globals.Add("pairs", (in call) =>
        {
            var table = call.Table(0);
            return call.Return(next) + call.Return(table) + call.Return(default);
        });
        globals.Add("pcall", static (in call) =>
        {
            call.Any(0);
            return ReturnOutcome(call, call.Thread.TryCall(call.First, call.Count - 1));
        });
        globals.Add("rawequal", static (in call) => call.Return(call.Any(0).RawEquals(call.Any(1))));
        globals.Add("rawget", static (in call) => call.Return(call.Table(0).Get(call.Any(1))));
        globals.Add("rawset", RawSet);
        globals.Add("select", Select);
        globals.Add("setmetatable", SetMetatable);
        globals.Add("tonumber", ToNumber);
        globals.Add("tostring", static (in call) => call.Return(ToText(call.Thread, call.Any(0))));
        globals.Add("type", static (in call) => call.Return(LuaString.Of(call.Any(0).TypeName)));
        globals.Add("unpack", Unpack);
        globals.Add("xpcall", CallWithHandler);
        CoroutineLibrary.AddTo(state);
    }

    /// <summary>Converts a value to a string like the Lua <c>tostring</c> function.</summary>
    public static LuaValue ToText(LuaThread thread, in LuaValue value)
    {
        var handler = thread.State.GetMetamethod(value, Metamethods.Text);
        return !handler.IsNil ? thread.CallOne(handler, value) : LuaThread.ToLuaString(value) ?? LuaString.Of(value.Type switch
        {
            LuaType.Nil => "nil",
            LuaType.Boolean => value.IsFalse ? "false" : "true",
            LuaType.UserData => "userdata: (nil)",
            _ => $"{value.TypeName}: 0x{FirstAddress + (8L * RuntimeHelpers.GetHashCode(value.As<object>())):x}",
        });
    }

    /// <summary>Returns the call's arguments to the script, starting at the given index.</summary>
    private static int ReturnAll(in LuaCall call, int first)
    {
        for (var i = first; i < call.Count; i++)
        {
            call.Return(call[i]);
        }

        return Math.Max(0, call.Count - first);
    }

    /// <summary>
    /// Returns the outcome of a protected call: a success flag, followed by the results or the error that the call left on the stack.
    /// </summary>
    public static int ReturnOutcome(in LuaCall call, bool succeeded)
    {
        var thread = call.Thread;
        var count = thread.CountFrom(call.First);
        thread.Push(default);
        for (var i = count; i > 0; i--)
        {
            thread[call.First + i] = thread[call.First + i - 1];
        }

        thread[call.First] = succeeded;
        return count + 1;
    }

    private static int CallWithHandler(in LuaCall call)
    {
        var handler = call.Any(1);
        var thread = call.Thread;
        thread[call.First + 1] = default;
        return ReturnOutcome(call, thread.TryCall(call.First, 0, error => thread.CallOne(handler, error)));
    }

    private static int CollectGarbage(in LuaCall call)
    {
        var option = call.TextOrNull(0)?.ToString() ?? "collect";
        return option switch
        {
            "count" => call.Return(GC.GetTotalMemory(forceFullCollection: false) / (double)BytesPerKilobyte),
            "step" => call.Return(true),
            "collect" or "stop" or "restart" or "setpause" or "setstepmul" => call.Return(0),
            _ => throw call.ArgumentError(0, $"invalid option '{option}'"),
        };
    }

    private static int Error(in LuaCall call)
    {
        var level = (int)call.Integer(1, 1);
        var value = call[0];
        throw new LuaException(level > 0 && LuaThread.ToLuaString(value) is { } text
            ? LuaString.Of([.. LuaString.Of(call.Thread.Where(level)).Span, .. text.Span])
            : value);
    }

    private static int GetMetatable(in LuaCall call)
    {
        var metatable = call.State.GetMetatable(call.Any(0));
        var shown = metatable is null ? default : metatable[Metamethods.Metatable];
        return call.Return(shown.IsNil ? LuaValue.Of(metatable) : shown);
    }

    private static int SetMetatable(in LuaCall call)
    {
        var table = call.Table(0);
        if (call.Count < 2 || (!call[1].IsNil && call[1].As<LuaTable>() is null))
        {
            throw call.ArgumentError(1, "nil or table expected");
        }

        if (table.Metatable is { } former && !former[Metamethods.Metatable].IsNil)
        {
            throw call.Error("cannot change a protected metatable");
        }

        if (table.IsReadOnly)
        {
            throw call.Thread.Error("Attempt to modify a readonly table");
        }

        table.Metatable = call[1].As<LuaTable>();
        return call.Return(table);
    }

    private static int Load(in LuaCall call)
    {
        var reader = call.Function(0);
        var name = call.TextOrNull(1)?.ToString() ?? "=(load)";
        var script = new List<byte>();
        while (true)
        {
            var chunk = call.Thread.CallOne(reader);
            if (chunk.IsNil || chunk.As<LuaString>() is { Length: 0 })
            {
                return Load(call, script.ToArray(), name);
            }

            script.AddRange((LuaThread.ToLuaString(chunk) ?? throw call.Error("reader function must return a string")).Span);
        }
    }

    private static int LoadString(in LuaCall call)
    {
        var script = call.Text(0);
        return Load(call, script.Memory, call.TextOrNull(1)?.ToString() ?? script.ToString());
    }

    private static int Load(in LuaCall call, ReadOnlyMemory<byte> script, string name)
    {
        if (script.Span is [BytecodeSignature, ..])
        {
            return call.ReturnError("attempt to load chunk with wrong mode");
        }

        try
        {
            return call.Return(call.State.Load(script, name));
        }
        catch (LuaSyntaxException exception)
        {
            return call.ReturnError(exception.Message);
        }
    }

    private static int Next(in LuaCall call)
    {
        var table = call.Table(0);
        var key = call[1];
        return table.Next(ref key, out var value) switch
        {
            true => call.Return(key, value),
            false => call.Return(default),
            null => throw call.Thread.Error("invalid key to 'next'"),
        };
    }

    private static int NextElement(in LuaCall call)
    {
        var i = (int)call.Integer(1) + 1;
        var value = call.Table(0)[i];
        return value.IsNil ? 0 : call.Return(i, value);
    }

    private static int RawSet(in LuaCall call)
    {
        var table = call.Table(0);
        var key = call.Any(1);
        var value = call.Any(2);
        call.Thread.CheckWritable(table, key);
        table.Slot(key) = value;
        return call.Return(table);
    }

    private static int Select(in LuaCall call)
    {
        if (call[0].As<LuaString>() is { } text && text.Span is [(byte)'#', ..])
        {
            return call.Return(call.Count - 1);
        }

        var index = call.Integer(0);
        index = index < 0 ? call.Count + index : Math.Min(index, call.Count);
        return index >= 1 ? ReturnAll(call, (int)index) : throw call.ArgumentError(0, "index out of range");
    }

    private static int ToNumber(in LuaCall call)
    {
        var numberBase = call.Integer(1, 10);
        if (numberBase == 10)
        {
            return call.Return(LuaThread.TryConvert(call.Any(0), out var plain) ? plain : default(LuaValue));
        }

        var text = call.Text(0);
        return numberBase is < 2 or > 36
            ? throw call.ArgumentError(1, "base out of range")
            : call.Return(LuaNumbers.TryParse(text.Span, (int)numberBase, out var number) ? number : default(LuaValue));
    }

    private static int Unpack(in LuaCall call)
    {
        var table = call.Table(0);
        var first = call.Integer(1, 1);
        var last = call.Integer(2, call[2].IsNil ? table.Length : 0);
        if (first > last)
        {
            return 0;
        }

        if (last - first >= LuaThread.MaxResults)
        {
            throw call.Error("too many results to unpack");
        }

        for (var i = first; i <= last; i++)
        {
            call.Return(table[(int)i]);
        }

        return (int)(last - first + 1);
    }
}
