using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>The status of a coroutine.</summary>
internal enum CoroutineStatus
{
    Suspended,
    Running,

    /// <summary>The coroutine has resumed another one.</summary>
    Normal,
    Dead,
}

/// <summary>Lets a thread be a coroutine.</summary>
internal sealed partial class LuaThread
{
    /// <summary>The function that a coroutine begins with, until it has.</summary>
    private LuaFunction? _body;

    /// <summary>The values of <c>yield</c>, from its call until the other side has them.</summary>
    private LuaValue[]? _yielded;

    private int _resumeSlot;
    private int _resumeWanted;

    /// <summary>The depth of calls at which it was resumed: it can be left only from there.</summary>
    private int _nativeCalls;

    public CoroutineStatus Status { get; private set; } = CoroutineStatus.Running;

    public static LuaThread Create(LuaState state, LuaFunction body) => new(state) { _body = body, Status = CoroutineStatus.Suspended };

    /// <summary>Runs a coroutine until it yields or ends.</summary>
    /// <exception cref="LuaException">The coroutine is not suspended, or it fails and is dead afterwards.</exception>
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
            Place(0, body, values);
            if (Begin(0, values.Length, wanted: -1))
            {
                Execute(floor: 0);
            }
        }
        else
        {
            // The values become the results of 'yield'. The slots above it are no longer needed.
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
