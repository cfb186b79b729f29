using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Calls functions, and gives their results to the caller.</summary>
internal sealed partial class LuaThread
{
    private static readonly LuaString CountName = LuaString.Of("n"u8);

    /// <summary>The first slot that nothing needs any more.</summary>
    private int ScratchSlot =>
        _depth > 0 && _frames[_depth - 1] is { Closure: { } closure } frame ? frame.Base + closure.Prototype.RegisterCount : _top;

    /// <summary>The value in a slot.</summary>
    public LuaValue this[int slot]
    {
        get => _stack[slot];
        set => _stack[slot] = value;
    }

    /// <summary>Adds a value behind those that the current function has.</summary>
    public void Push(in LuaValue value)
    {
        Reserve(_top + 1);
        _stack[_top++] = value;
    }

    /// <summary>Returns the number of values from a slot on.</summary>
    public int CountFrom(int slot) => _top - slot;

    /// <summary>Calls a function that lies on the stack with its arguments behind it, and returns when it has.</summary>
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

    private void Place(int slot, in LuaValue function, ReadOnlySpan<LuaValue> arguments)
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

    /// <summary>Calls a function on the stack. One of a library has returned then; one of a script is to be executed.</summary>
    /// <returns>Whether the function belongs to a script.</returns>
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

            var handler = state.MetamethodOf(_stack[slot], Metamethods.Call);
            if (handler.As<LuaFunction>() is null)
            {
                throw TypeError("call", _stack[slot], 0);
            }

            // The called object becomes the first argument.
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
            // The registers come behind all arguments, so that the function can still ask for them.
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
            _stack[first + parameters] = prototype.HasArg ? ArgOf(slot + 1 + parameters, varargs) : default(LuaValue);
        }

        Add(new CallFrame { Closure = closure, Function = slot, Base = first, Wanted = wanted, Varargs = varargs, TailCalls = tailCalls });
    }

    private LuaTable ArgOf(int first, int count)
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

    /// <summary>Gives results to a caller that wants so many of them.</summary>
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
