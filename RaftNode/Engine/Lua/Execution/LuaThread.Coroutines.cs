using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Specifies the status of a coroutine.</summary>
internal enum CoroutineStatus
{
    Suspended,
    Running,

    /// <summary>The coroutine is active but not running because it has resumed another coroutine.</summary>
    Normal,
    Dead,
}

/// <summary>Implements Lua coroutines.</summary>
internal sealed partial class LuaThread
{
    /// <summary>The coroutine's main function, or <see langword="null"/> after the coroutine has started.</summary>
    private LuaFunction? _body;

    /// <summary>The values passed to <c>yield</c>. They are held here until they are returned to the resumer.</summary>
    private LuaValue[]? _yielded;

    private int _resumeSlot;
    private int _resumeWanted;

    /// <summary>The native call depth at which the coroutine was resumed. The coroutine can yield only at this depth.</summary>
    private int _nativeCalls;

    public CoroutineStatus Status { get; private set; } = CoroutineStatus.Running;

    public static LuaThread Create(LuaState state, LuaFunction body) => new(state) { _body = body, Status = CoroutineStatus.Suspended };

    /// <summary>Resumes the coroutine and runs it until it yields or returns.</summary>
    /// <exception cref="LuaException">The coroutine isn't suspended, or it raised an error and is now dead.</exception>
    public LuaValue[] Resume(ReadOnlySpan<LuaValue> values)
    {
        if (Status != CoroutineStatus.Suspended)
        {
            throw new LuaException(LuaString.Of($"cannot resume {(Status == CoroutineStatus.Dead ? "dead" : "non-suspended")} coroutine"));
        }

        var (resumer, nativeCalls) = (state.Current, state.NativeCalls);
        if (nativeCalls >= MaxNativeCalls)
        {
            throw new LuaException(LuaString.Of("C stack overflow"u8));
        }

        resumer.Status = CoroutineStatus.Normal;
        state.Current = this;
        state.NativeCalls = _nativeCalls = nativeCalls + 1;
        Status = CoroutineStatus.Running;
        try
        {
            var results = Continue(values);
            Status = _yielded is null ? CoroutineStatus.Dead : CoroutineStatus.Suspended;
            _yielded = null;
            return results;
        }
        catch
        {
            Status = CoroutineStatus.Dead;
            throw;
        }
        finally
        {
            resumer.Status = CoroutineStatus.Running;
            state.Current = resumer;
            state.NativeCalls = nativeCalls;
        }
    }

    public void Yield(LuaValue[] values)
    {
        if (this == state.Main || state.NativeCalls > _nativeCalls)
        {
            throw Error("attempt to yield across metamethod/C-call boundary");
        }

        _yielded = values;
    }

    private LuaValue[] Continue(ReadOnlySpan<LuaValue> values)
    {
        if (_body is { } body)
        {
            _body = null;
            PrepareCall(0, body, values);
            if (Begin(0, values.Length, wanted: -1))
            {
                Execute(floor: 0);
            }
        }
        else
        {
            // Make the resume arguments the results of the yield call. The slots above that call are no longer needed.
            Reserve(_resumeSlot + Math.Max(values.Length, _resumeWanted));
            values.CopyTo(_stack.AsSpan(_resumeSlot));
            Finish(_resumeSlot, values.Length, _resumeSlot, _resumeWanted);
            if (_depth > 0)
            {
                Execute(floor: 0);
            }
        }

        return _yielded ?? _stack[.._top];
    }
}
