using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Implements the Lua <c>coroutine</c> library. See https://www.lua.org/manual/5.1/manual.html#5.2.</summary>
internal static class CoroutineLibrary
{
    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("coroutine");
        library.Add("create", static (in call) => call.Return(LuaValue.Of(Create(call))));
        library.Add("resume", Resume);
        library.Add("running", static (in call) => call.Return(call.Thread == call.State.Main ? default : LuaValue.Of(call.Thread)));
        library.Add("status", static (in call) => call.Return(LuaString.Of(Coroutine(call).Status switch
        {
            CoroutineStatus.Suspended => "suspended"u8,
            CoroutineStatus.Running => "running"u8,
            CoroutineStatus.Normal => "normal"u8,
            _ => "dead"u8,
        })));
        library.Add("wrap", Wrap);
        library.Add("yield", static (in call) =>
        {
            call.Thread.Yield(ArgumentsFrom(call, 0));
            return 0;
        });
    }

    private static LuaThread Create(in LuaCall call) =>
        call[0].As<LuaClosure>() is { } body ? LuaThread.Create(call.State, body) : throw call.ArgumentError(0, "Lua function expected");

    private static LuaThread Coroutine(in LuaCall call) => call[0].As<LuaThread>() ?? throw call.ArgumentError(0, "coroutine expected");

    private static int Resume(in LuaCall call)
    {
        var coroutine = Coroutine(call);
        try
        {
            var results = coroutine.Resume(ArgumentsFrom(call, 1));
            call.Return(true);
            return 1 + ReturnAll(call, results);
        }
        catch (LuaException exception)
        {
            return call.Return(false, exception.Value);
        }
    }

    private static int Wrap(in LuaCall call)
    {
        var coroutine = Create(call);
        return call.Return(new LuaBuiltin((in inner) =>
        {
            try
            {
                return ReturnAll(inner, coroutine.Resume(ArgumentsFrom(inner, 0)));
            }
            catch (LuaException exception) when (exception.Value.As<LuaString>() is { } text)
            {
                // Prefix the error message with the location of the call that resumed the coroutine.
                throw new LuaException(LuaString.Of([.. LuaString.Of(inner.Thread.Where(1)).Span, .. text.Span]));
            }
        }));
    }

    private static LuaValue[] ArgumentsFrom(in LuaCall call, int first)
    {
        var values = new LuaValue[Math.Max(0, call.Count - first)];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = call[first + i];
        }

        return values;
    }

    private static int ReturnAll(in LuaCall call, LuaValue[] values)
    {
        foreach (var value in values)
        {
            call.Return(value);
        }

        return values.Length;
    }
}
