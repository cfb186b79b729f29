using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Libraries;
using RaftNode.Lua.Values;
using RaftNode.Server.Features.Scripts.Functions;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Runs scripts, one after the other in one instance of Lua, where they leave nothing behind.</summary>
internal sealed class ScriptEngine
{
    private static readonly LuaString Keys = LuaString.Of("KEYS"u8);
    private static readonly LuaString Arguments = LuaString.Of("ARGV"u8);
    private static readonly LuaString Source = LuaString.Of("source"u8);
    private static readonly LuaString Line = LuaString.Of("line"u8);

    /// <summary>A script may take so much memory, in bytes: more than any needs, and less than ends a server, a small one too.</summary>
    private static readonly long MaxMemoryBytes = Math.Min(1L << 30, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4);

    /// <summary>The code of a library only names its functions: it may take so long, as in Redis.</summary>
    private const long LongestLoadMilliseconds = 500;

    private readonly LuaState _state = new();
    private readonly ScriptCalls _calls;
    private readonly ScriptSettings _settings;
    private readonly TimeProvider _time;
    private readonly Func<LuaValue, LuaValue> _describe;
    private long _startedAt;
    private long _allocatedAtStart;

    /// <summary>
    /// The memory in use before the script that runs, in bytes; null until it matters. To ask costs as much as a short script, and most end
    /// before.
    /// </summary>
    private long? _memoryAtStart;

    /// <summary>The time that the code of a library which runs now may take, in milliseconds; 0 while none does.</summary>
    private long _longestLoad;

    public ScriptEngine(ScriptCalls calls, ScriptSettings settings, TimeProvider time, ILogger log)
    {
        (_calls, _settings, _time) = (calls, settings, time);
        _describe = Describe;
        _state.Interrupt = EndIfTooMuch;
        StandardLibraries.AddTo(_state, new ScriptRandom());
        RedisLibrary.AddTo(_state, calls, log);
        _state.Globals.Add("pcall", static (in call) => CallProtected(call));
        Protect(_state.Globals);
        _state.Globals.Metatable = new LuaTable();
        _state.Globals.Metatable.Add("__index", static (in call) =>
            throw call.Error($"Script attempted to access nonexistent global variable '{LuaThread.TextOf(call[1])}'"));
        _state.Globals.Metatable.IsReadOnly = true;
    }

    public LuaState State => _state;

    /// <inheritdoc cref="ScriptCalls.Announce"/>
    public void Announce(CommandContext context) => _calls.Announce(context);

    /// <summary>Runs a script for the command that the context has.</summary>
    /// <param name="context">The command; keys and arguments follow their number.</param>
    /// <param name="script">The script.</param>
    /// <param name="firstKey">The position of the first key.</param>
    /// <param name="keyCount">The number of keys.</param>
    /// <param name="isReadOnly">Whether the script must not change data.</param>
    public void Run(CommandContext context, Script script, int firstKey, int keyCount, bool isReadOnly)
    {
        _state.Globals[Keys] = TableOf(context, firstKey, firstKey + keyCount);
        _state.Globals[Arguments] = TableOf(context, firstKey + keyCount, context.Count);
        Run(context, script.Hash, _state.Load(script.Prototype), script.Flags, isReadOnly);
        _state.Globals[Keys] = _state.Globals[Arguments] = default;
    }

    /// <summary>Runs a function of a library, as <see cref="Run(CommandContext, Script, int, int, bool)"/> runs a script.</summary>
    public void Run(CommandContext context, Function function, int firstKey, int keyCount, bool isReadOnly)
    {
        var (keys, arguments) = (TableOf(context, firstKey, firstKey + keyCount), TableOf(context, firstKey + keyCount, context.Count));
        Run(context, function.Name, function.Body, function.Flags, isReadOnly, keys, arguments);
    }

    /// <summary>Runs the code of a library, outside of which nothing of it is seen.</summary>
    /// <param name="code">The code.</param>
    /// <param name="hasLimit">Whether it is ended when it takes long.</param>
    /// <exception cref="ScriptException">The code failed, or was ended.</exception>
    public void Load(LuaClosure code, bool hasLimit)
    {
        Begin();
        _longestLoad = hasLimit ? LongestLoadMilliseconds : long.MaxValue;
        try
        {
            if (!_state.Main.TryCall(code, static error => error, out var result))
            {
                var error = result.As<LuaTable>()
                    ?? RedisLibrary.Error(BaseLibrary.ToText(_state.Main, result).As<LuaString>()?.ToString() ?? "");
                throw new ScriptException($"ERR Error registering functions: {error[LuaReply.Error].As<LuaString>()}");
            }
        }
        finally
        {
            _longestLoad = 0;
            End();
        }
    }

    private void Run(
        CommandContext context, string name, LuaFunction function, ScriptFlags flags, bool isReadOnly,
        params ReadOnlySpan<LuaValue> arguments)
    {
        if ((ProblemOf(flags, isReadOnly) ?? _calls.RefusalByRole((Session)context.Client, flags)) is { } problem)
        {
            context.Fail(problem);
            return;
        }

        _calls.Begin((Session)context.Client, flags, isReadOnly);
        Begin();
        try
        {
            if (_state.Main.TryCall(function, _describe, out var result, arguments))
            {
                Answer(context, result);
            }
            else
            {
                var error = result.As<LuaTable>()!;
                Fail(context, error, TextOf(error, name));
            }
        }
        catch (ScriptException end)
        {
            context.Fail(end.Message);
        }
        finally
        {
            _calls.End();
            End();
        }
    }

    /// <summary>Returns the error that refuses a script because of its declared flags, or null.</summary>
    private string? ProblemOf(ScriptFlags flags, bool isReadOnly) =>
        !flags.HasFlag(ScriptFlags.Declared) || flags.HasFlag(ScriptFlags.NoWrites) ? null
        : isReadOnly ? "ERR Can not execute a script with write flag using *_ro command."
        : _calls.IsMemoryShort && !flags.HasFlag(ScriptFlags.AllowOutOfMemory)
            ? "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'"
        : null;

    private void Answer(CommandContext context, in LuaValue result)
    {
        if (result.Is<LuaTable>(out var table) && table[LuaReply.Error].Is<LuaString>(out var error))
        {
            Fail(context, table, Errors.Repeated(error.Span));
        }
        else
        {
            LuaResult.Look(result, _state);
            LuaResult.Write(context.Reply, result, hasTypes: _calls.Version == RespVersion.Resp3);
        }
    }

    /// <summary>Answers an error, which counts once: where a command has made it, or here.</summary>
    private static void Fail(CommandContext context, LuaTable error, string text)
    {
        if (error[LuaReply.IsCounted].IsFalse)
        {
            context.Fail(text);
        }
        else
        {
            context.FailWithin(text);
        }
    }

    private void Begin()
    {
        _startedAt = _time.GetTimestamp();
        _allocatedAtStart = GC.GetAllocatedBytesForCurrentThread();
        _memoryAtStart = null;
    }

    private void End()
    {
        _state.NativeCalls = 0;
        _state.Current = _state.Main;
        _state.Main.Reset();
    }

    private static LuaTable TableOf(CommandContext context, int first, int end)
    {
        var table = new LuaTable(end - first);
        for (var i = first; i < end; i++)
        {
            table[i - first + 1] = LuaString.Of(context[i]);
        }

        return table;
    }

    /// <summary>Scripts may change no table that the next one finds.</summary>
    private static void Protect(LuaTable table)
    {
        if (table.IsReadOnly)
        {
            return;
        }

        table.IsReadOnly = true;
        LuaValue key = default;
        while (table.Next(ref key, out var value) == true)
        {
            if (value.Is<LuaTable>(out var inner))
            {
                Protect(inner);
            }
        }
    }

    /// <summary>Calls a function as <c>pcall</c> of Lua does, but an error that Redis has made is caught as its text.</summary>
    private static int CallProtected(in LuaCall call)
    {
        call.Any(0);
        var thread = call.Thread;
        var isGood = thread.TryCall(call.First, call.Count - 1);
        if (!isGood && thread[call.First].Is<LuaTable>(out var error))
        {
            // An error that is another table has a nil behind it there.
            var text = error[LuaReply.Error];
            if (LuaThread.TextOf(text) is null)
            {
                thread.Push(text);
            }
            else
            {
                thread[call.First] = text;
            }
        }

        return BaseLibrary.ReturnOutcome(call, isGood);
    }

    /// <summary>Adds to an error where it was thrown.</summary>
    private LuaValue Describe(LuaValue error)
    {
        var (script, line) = _state.Current.PlaceOfError;
        if (!error.Is<LuaTable>(out var table))
        {
            table = RedisLibrary.Error(BaseLibrary.ToText(_state.Main, error).As<LuaString>()?.ToString() ?? "");
        }

        table[Source] = LuaString.Of(script);
        table[Line] = line;
        return table;
    }

    private static string TextOf(LuaTable error, string name)
    {
        var text = error[LuaReply.Error].As<LuaString>();
        return $"{Errors.Repeated((text ?? LuaString.Of("ERR unknown error"u8)).Span)} script: {name}, "
            + $"on {error[Source].As<LuaString>()}:{LuaThread.TextOf(error[Line])}.";
    }

    private void EndIfTooMuch()
    {
        _memoryAtStart ??= GC.GetTotalMemory(forceFullCollection: false) - (GC.GetAllocatedBytesForCurrentThread() - _allocatedAtStart);

        // Garbage counts only until it is collected.
        if (HasTakenTooMuch(isCollected: false) && HasTakenTooMuch(isCollected: true))
        {
            throw new ScriptException(
                $"ERR the script was ended: it took more than {MaxMemoryBytes >> 20} MB of memory. Its earlier changes stay");
        }

        if (_longestLoad > 0)
        {
            if (_time.GetElapsedTime(_startedAt).TotalMilliseconds > _longestLoad)
            {
                throw new ScriptException("ERR Error registering functions: ERR FUNCTION LOAD timeout");
            }
        }
        else if (_settings.LongestMilliseconds > 0 && _time.GetElapsedTime(_startedAt).TotalMilliseconds > _settings.LongestMilliseconds)
        {
            throw new ScriptException(
                $"ERR the script was ended: it ran for longer than busy-reply-threshold, {_settings.LongestMilliseconds} ms. "
                + "Its earlier changes stay");
        }
    }

    /// <summary>Other threads make the heap grow too, above all in the process of a test.</summary>
    private bool HasTakenTooMuch(bool isCollected) =>
        GC.GetAllocatedBytesForCurrentThread() - _allocatedAtStart > MaxMemoryBytes
        && GC.GetTotalMemory(isCollected) - _memoryAtStart > MaxMemoryBytes;
}
