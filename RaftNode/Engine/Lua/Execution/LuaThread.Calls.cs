using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Implements function calls and returns.</summary>
internal sealed partial class LuaThread
{
    private static readonly LuaString CountName = LuaString.Of("n"u8);

    /// <summary>Gets the first stack slot that the current function doesn't use.</summary>
    private int ScratchSlot =>
        _depth > 0 && _frames[_depth - 1] is { Closure: { } closure } frame ? frame.Base + closure.Prototype.RegisterCount : _top;

    /// <summary>Gets or sets the value in a stack slot.</summary>
    public LuaValue this[int slot]
    {
        get => _stack[slot];
        set => _stack[slot] = value;
    }

    /// <summary>Pushes a value onto the top of the stack.</summary>
    public void Push(in LuaValue value)
    {
        Reserve(_top + 1);
        _stack[_top++] = value;
    }

    /// <summary>Returns the number of values from the given slot to the top of the stack.</summary>
    public int CountFrom(int slot) => _top - slot;

    /// <summary>Calls the function in the given stack slot with the arguments that follow it, and runs it to completion.</summary>
    public void Call(int slot, int count, int wanted)
    {
        if (++state.NativeCalls > MaxNativeCalls)
        {
            state.NativeCalls--;
            throw Error("C stack overflow");
        }

        var depth = _depth;
        if (Begin(slot, count, wanted))
        {
            Execute(depth);
        }

        state.NativeCalls--;
    }

    private void PrepareCall(int slot, in LuaValue function, ReadOnlySpan<LuaValue> arguments)
    {
        Reserve(slot + 1 + arguments.Length);
        _stack[slot] = function;
        arguments.CopyTo(_stack.AsSpan(slot + 1));
    }

    private void Reserve(int count)
    {
        if (count > _stack.Length)
        {
            Array.Resize(ref _stack, Math.Max(count, 2 * _stack.Length));
        }
    }

    /// <summary>
    /// Starts a call to the function in the given stack slot. A built-in function runs immediately. For a Lua function, a frame is pushed
    /// for the interpreter to execute.
    /// </summary>
    /// <returns><see langword="true"/> if a Lua frame was pushed.</returns>
    private bool Begin(int slot, int count, int wanted)
    {
        state.Step();
        while (true)
        {
            if (_stack[slot].Is<LuaClosure>(out var closure))
            {
                Enter(closure, slot, count, wanted, tailCalls: 0);
                return true;
            }

            if (_stack[slot].Is<LuaBuiltin>(out var builtin))
            {
                Run(builtin, slot, count, wanted);
                return false;
            }

            var handler = state.GetMetamethod(_stack[slot], Metamethods.Call);
            if (handler.As<LuaFunction>() is null)
            {
                throw TypeError("call", _stack[slot], 0);
            }

            // Pass the called object as the first argument of its __call metamethod.
            Reserve(slot + count + 2);
            Array.Copy(_stack, slot, _stack, slot + 1, count + 1);
            _stack[slot] = handler;
            count++;
        }
    }

    private void Run(LuaBuiltin builtin, int slot, int count, int wanted)
    {
        Reserve(slot + 1 + count + FreeSlots);
        Add(new CallFrame { Function = slot, Base = slot + 1, Wanted = wanted });
        _top = slot + 1 + count;
        var results = builtin.Body(new LuaCall(this, slot + 1, count));
        _depth--;
        if (_yielded is null)
        {
            Finish(_top - results, results, slot, wanted);
        }
        else
        {
            (_resumeSlot, _resumeWanted) = (slot, wanted);
        }
    }

    private void Enter(LuaClosure closure, int slot, int count, int wanted, int tailCalls)
    {
        var prototype = closure.Prototype;
        var parameters = prototype.ParameterCount;
        var first = slot + 1;
        var varargs = 0;
        if (prototype.IsVararg)
        {
            // Place the registers after all arguments, so that the variable arguments remain accessible.
            first += count;
            varargs = Math.Max(0, count - parameters);
        }

        Reserve(first + prototype.RegisterCount + 1);
        if (prototype.IsVararg)
        {
            Array.Copy(_stack, slot + 1, _stack, first, Math.Min(count, parameters));
        }

        for (var i = count; i < parameters; i++)
        {
            _stack[first + i] = default;
        }

        if (prototype is { IsVararg: true, Line: > 0 })
        {
            _stack[first + parameters] = prototype.HasArg ? CreateArgTable(slot + 1 + parameters, varargs) : default(LuaValue);
        }

        Add(new CallFrame { Closure = closure, Function = slot, Base = first, Wanted = wanted, Varargs = varargs, TailCalls = tailCalls });
    }

    private LuaTable CreateArgTable(int first, int count)
    {
        var table = new LuaTable(count, fields: 1);
        for (var i = 0; i < count; i++)
        {
            table[i + 1] = _stack[first + i];
        }

        table[CountName] = count;
        return table;
    }

    private void Add(in CallFrame frame)
    {
        if (_depth == _frames.Length)
        {
            if (_depth >= MaxFrames)
            {
                throw Error("stack overflow");
            }

            Array.Resize(ref _frames, Math.Min(2 * _depth, MaxFrames));
        }

        _frames[_depth++] = frame;
    }

    /// <summary>
    /// Copies a function's results to the caller's slots, truncating them or padding them with nil to the expected count.
    /// </summary>
    private void Finish(int first, int count, int slot, int wanted)
    {
        if (wanted < 0)
        {
            Array.Copy(_stack, first, _stack, slot, count);
            _top = slot + count;
            return;
        }

        for (var i = 0; i < wanted; i++)
        {
            _stack[slot + i] = i < count ? _stack[first + i] : default;
        }
    }
}
