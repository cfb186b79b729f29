using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Libraries;
using RaftNode.Lua.Values;
using RaftNode.Server.Features.Scripts.Functions;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Runs scripts one at a time in a single Lua state. The globals are read-only, so a script can't affect later scripts.</summary>
internal sealed class ScriptEngine
{
    private static readonly LuaString Keys = LuaString.Of("KEYS"u8);
    private static readonly LuaString Arguments = LuaString.Of("ARGV"u8);
    private static readonly LuaString Source = LuaString.Of("source"u8);
    private static readonly LuaString Line = LuaString.Of("line"u8);

    /// <summary>
    /// The maximum memory that a script may use, in bytes. The limit is generous for normal scripts but keeps even a small server from
    /// running out of memory.
    /// </summary>
    private static readonly long MaxMemoryBytes = Math.Min(1L << 30, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4);

    /// <summary>
    /// The time limit for loading a function library, in milliseconds, as in Redis. It is short because a library's top-level code only
    /// registers functions.
    /// </summary>
    private const long LoadTimeoutMilliseconds = 500;

    private readonly LuaState _state = new();
    private readonly ScriptCalls _calls;
    private readonly ScriptSettings _settings;
    private readonly TimeProvider _time;
    private readonly Func<LuaValue, LuaValue> _errorHandler;
    private long _startedAt;
    private long _allocatedAtStart;

    /// <summary>
    /// The managed heap size when the running script started, in bytes, or null if it hasn't been computed yet. It is computed lazily
    /// because measuring the heap takes as long as a short script.
    /// </summary>
    private long? _memoryAtStart;

    /// <summary>The time limit for the library that is being loaded, in milliseconds, or 0 if no library is being loaded.</summary>
    private long _loadTimeout;

    public ScriptEngine(ScriptCalls calls, ScriptSettings settings, TimeProvider time, ILogger log)
    {
        (_calls, _settings, _time) = (calls, settings, time);
        _errorHandler = AddErrorLocation;
        _state.Interrupt = EnforceLimits;
        StandardLibraries.AddTo(_state, new ScriptRandom());
        RedisLibrary.AddTo(_state, calls, log);
        _state.Globals.Add("pcall", static (in call) => CallProtected(call));
        MakeReadOnly(_state.Globals);
        _state.Globals.Metatable = new LuaTable();
        _state.Globals.Metatable.Add("__index", static (in call) =>
            throw call.Error($"Script attempted to access nonexistent global variable '{LuaThread.ToLuaString(call[1])}'"));
        _state.Globals.Metatable.IsReadOnly = true;
    }

    public LuaState State => _state;

    /// <inheritdoc cref="ScriptCalls.NotifyMonitors"/>
    public void NotifyMonitors(CommandContext context) => _calls.NotifyMonitors(context);

    /// <summary>Runs a script and writes its result as the reply to the current command.</summary>
    /// <param name="context">The command, whose keys and arguments follow <c>numkeys</c>.</param>
    /// <param name="script">The script to run.</param>
    /// <param name="firstKey">The argument index of the first key.</param>
    /// <param name="keyCount">The number of keys.</param>
    /// <param name="isReadOnly">Whether the script is prevented from modifying data.</param>
    public void Run(CommandContext context, Script script, int firstKey, int keyCount, bool isReadOnly)
    {
        _state.Globals[Keys] = CreateTable(context, firstKey, firstKey + keyCount);
        _state.Globals[Arguments] = CreateTable(context, firstKey + keyCount, context.Count);
        Run(context, script.Hash, _state.Load(script.Prototype), script.Flags, isReadOnly);
        _state.Globals[Keys] = _state.Globals[Arguments] = default;
    }

    /// <summary>
    /// Runs a library function in the same way that <see cref="Run(CommandContext, Script, int, int, bool)"/> runs a script.
    /// </summary>
    public void Run(CommandContext context, Function function, int firstKey, int keyCount, bool isReadOnly)
    {
        var (keys, arguments) =
            (CreateTable(context, firstKey, firstKey + keyCount), CreateTable(context, firstKey + keyCount, context.Count));
        Run(context, function.Name, function.Body, function.Flags, isReadOnly, keys, arguments);
    }

    /// <summary>Runs the top-level code of a function library, which registers the library's functions.</summary>
    /// <param name="code">The compiled library code.</param>
    /// <param name="hasLimit">Whether to enforce the load timeout.</param>
    /// <exception cref="ScriptException">The code failed or exceeded a limit.</exception>
    public void Load(LuaClosure code, bool hasLimit)
    {
        Begin();
        _loadTimeout = hasLimit ? LoadTimeoutMilliseconds : long.MaxValue;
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
            _loadTimeout = 0;
            End();
        }
    }

    private void Run(
        CommandContext context, string name, LuaFunction function, ScriptFlags flags, bool isReadOnly,
        params ReadOnlySpan<LuaValue> arguments)
    {
        if ((CheckFlags(flags, isReadOnly) ?? _calls.CheckRole((Session)context.Client, flags)) is { } rejection)
        {
            context.Fail(rejection);
            return;
        }

        _calls.Begin((Session)context.Client, flags, isReadOnly);
        Begin();
        try
        {
            if (_state.Main.TryCall(function, _errorHandler, out var result, arguments))
            {
                Reply(context, result);
            }
            else
            {
                var error = result.As<LuaTable>()!;
                Fail(context, error, FormatError(error, name));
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

    /// <summary>Returns an error if a script's declared flags don't allow it to run now, or null otherwise.</summary>
    private string? CheckFlags(ScriptFlags flags, bool isReadOnly) =>
        !flags.HasFlag(ScriptFlags.Declared) || flags.HasFlag(ScriptFlags.NoWrites) ? null
        : isReadOnly ? "ERR Can not execute a script with write flag using *_ro command."
        : _calls.IsOutOfMemory && !flags.HasFlag(ScriptFlags.AllowOutOfMemory)
            ? "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'"
        : null;

    private void Reply(CommandContext context, in LuaValue result)
    {
        if (result.Is<LuaTable>(out var table) && table[LuaReply.Error].Is<LuaString>(out var error))
        {
            Fail(context, table, Errors.Quote(error.Span));
        }
        else
        {
            LuaResult.CheckLimits(result, _state);
            LuaResult.Write(context.Reply, result, isResp3: _calls.Version == RespVersion.Resp3);
        }
    }

    /// <summary>
    /// Replies with a script error. The error is added to the statistics unless the command that caused it already counted it.
    /// </summary>
    private static void Fail(CommandContext context, LuaTable error, string text)
    {
        if (error[LuaReply.IsCounted].IsFalse)
        {
            context.Fail(text);
        }
        else
        {
            context.FailNested(text);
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

    private static LuaTable CreateTable(CommandContext context, int first, int end)
    {
        var table = new LuaTable(end - first);
        for (var i = first; i < end; i++)
        {
            table[i - first + 1] = LuaString.Of(context[i]);
        }

        return table;
    }

    /// <summary>Makes a table and its nested tables read-only, so that a script can't modify state that later scripts see.</summary>
    private static void MakeReadOnly(LuaTable table)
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
                MakeReadOnly(inner);
            }
        }
    }

    /// <summary>Implements Lua's <c>pcall</c>, except that a Redis error table is returned as its message string.</summary>
    private static int CallProtected(in LuaCall call)
    {
        call.Any(0);
        var thread = call.Thread;
        var succeeded = thread.TryCall(call.First, call.Count - 1);
        if (!succeeded && thread[call.First].Is<LuaTable>(out var error))
        {
            // If the error table has no message, return the table followed by nil, as Redis does.
            var text = error[LuaReply.Error];
            if (LuaThread.ToLuaString(text) is null)
            {
                thread.Push(text);
            }
            else
            {
                thread[call.First] = text;
            }
        }

        return BaseLibrary.ReturnOutcome(call, succeeded);
    }

    /// <summary>Converts an error to a table, if necessary, and adds the source name and line number where it was raised.</summary>
    private LuaValue AddErrorLocation(LuaValue error)
    {
        var (script, line) = _state.Current.ErrorLocation;
        if (!error.Is<LuaTable>(out var table))
        {
            table = RedisLibrary.Error(BaseLibrary.ToText(_state.Main, error).As<LuaString>()?.ToString() ?? "");
        }

        table[Source] = LuaString.Of(script);
        table[Line] = line;
        return table;
    }

    private static string FormatError(LuaTable error, string name)
    {
        var text = error[LuaReply.Error].As<LuaString>();
        return $"{Errors.Quote((text ?? LuaString.Of("ERR unknown error"u8)).Span)} script: {name}, "
            + $"on {error[Source].As<LuaString>()}:{LuaThread.ToLuaString(error[Line])}.";
    }

    private void EnforceLimits()
    {
        _memoryAtStart ??= GC.GetTotalMemory(forceFullCollection: false) - (GC.GetAllocatedBytesForCurrentThread() - _allocatedAtStart);

        // Check again after a garbage collection, so that garbage doesn't count toward the limit.
        if (IsOverMemoryLimit(forceCollection: false) && IsOverMemoryLimit(forceCollection: true))
        {
            throw new ScriptException(
                $"ERR the script was aborted because it used over {MaxMemoryBytes >> 20} MB of memory. Its writes were not rolled back");
        }

        if (_loadTimeout > 0)
        {
            if (_time.GetElapsedTime(_startedAt).TotalMilliseconds > _loadTimeout)
            {
                throw new ScriptException("ERR Error registering functions: ERR FUNCTION LOAD timeout");
            }
        }
        else if (_settings.TimeoutMilliseconds > 0 && _time.GetElapsedTime(_startedAt).TotalMilliseconds > _settings.TimeoutMilliseconds)
        {
            throw new ScriptException(
                $"ERR the script was aborted because it ran longer than busy-reply-threshold ({_settings.TimeoutMilliseconds} ms). "
                + "Its writes were not rolled back");
        }
    }

    /// <summary>
    /// Returns whether the running script has exceeded the memory limit. Both this thread's allocations and the heap growth must exceed the
    /// limit, because other threads also grow the heap, especially in a test process.
    /// </summary>
    private bool IsOverMemoryLimit(bool forceCollection) =>
        GC.GetAllocatedBytesForCurrentThread() - _allocatedAtStart > MaxMemoryBytes
        && GC.GetTotalMemory(forceCollection) - _memoryAtStart > MaxMemoryBytes;
}
