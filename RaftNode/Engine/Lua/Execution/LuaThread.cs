using RaftNode.Lua.Compiler;
using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Runs functions on a stack of its own: the main thread of an instance, and each coroutine.</summary>
/// <param name="state">The instance.</param>
internal sealed partial class LuaThread(LuaState state)
{
    /// <summary>The maximum call depth of script functions.</summary>
    private const int MaxFrames = 20_000;

    /// <summary>The maximum call depth of library functions and metamethods, which use the native stack.</summary>
    private const int MaxNativeCalls = 200;

    /// <summary>Values that functions of libraries return at once at most.</summary>
    public const int MaxResults = 8_000;

    /// <summary>The slots that a library function can fill with results without growing the stack.</summary>
    private const int FreeSlots = 20;

    /// <summary>A stack that is longer is not kept for the next run.</summary>
    private const int KeptSlots = 256;

    private LuaValue[] _stack = new LuaValue[KeptSlots];
    private CallFrame[] _frames = new CallFrame[FreeSlots];
    private int _depth;

    /// <summary>The first slot behind the values that a function of a library has, or behind all results of the last call.</summary>
    private int _top;

    public LuaState State => state;

    /// <summary>Calls a function from outside any script.</summary>
    /// <returns>The function's results.</returns>
    /// <exception cref="LuaException">The function fails.</exception>
    public LuaValue[] Call(LuaFunction function, params ReadOnlySpan<LuaValue> arguments)
    {
        var slot = ScratchSlot;
        Place(slot, function, arguments);
        Call(slot, arguments.Length, wanted: -1);
        return _stack[slot.._top];
    }

    /// <summary>Calls a function for its first result.</summary>
    public LuaValue CallOne(in LuaValue function, params ReadOnlySpan<LuaValue> arguments)
    {
        var (slot, top) = (ScratchSlot, _top);
        Place(slot, function, arguments);
        Call(slot, arguments.Length, wanted: 1);
        _top = top;
        return _stack[slot];
    }

    /// <summary>Calls a function and catches its error.</summary>
    /// <param name="first">The slot of the function, which its arguments follow. Its results, or the error, come there.</param>
    /// <param name="count">The number of arguments.</param>
    /// <param name="failed">Turns an error into the value that the caller sees.</param>
    /// <returns>Whether the call succeeded.</returns>
    public bool TryCall(int first, int count, Func<LuaValue, LuaValue>? failed = null)
    {
        var (depth, nativeCalls) = (_depth, state.NativeCalls);
        try
        {
            Call(first, count, wanted: -1);
            return true;
        }
        catch (LuaException problem)
        {
            // The frames are still on the stack, so the handler can see where the error happened.
            state.NativeCalls = nativeCalls;
            var value = failed is null ? problem.Value : failed(problem.Value);
            _depth = depth;
            _stack[first] = value;
            _top = first + 1;
            return false;
        }
    }

    /// <summary>Calls a function from outside any script, and catches its error.</summary>
    /// <param name="function">The function.</param>
    /// <param name="failed">Turns an error into the value that the caller sees.</param>
    /// <param name="result">The function's first result, or the error.</param>
    /// <param name="arguments">The arguments of the function.</param>
    /// <returns>Whether the call succeeded.</returns>
    public bool TryCall(LuaFunction function, Func<LuaValue, LuaValue> failed, out LuaValue result, params ReadOnlySpan<LuaValue> arguments)
    {
        var slot = ScratchSlot;
        Place(slot, function, arguments);
        var isGood = TryCall(slot, arguments.Length, failed);
        result = _top > slot ? _stack[slot] : default;
        return isGood;
    }

    /// <summary>The script and the line where an error was thrown: a function of a library is at the place where it was called.</summary>
    public (string Script, int Line) PlaceOfError
    {
        get
        {
            var i = _depth > 1 && _frames[_depth - 1].Closure is null ? _depth - 2 : _depth - 1;
            return i >= 0 && _frames[i].Closure is { Prototype: var prototype }
                ? (prototype.Script, prototype.Lines[Math.Max(0, _frames[i].Next - 1)])
                : ("=[C]", -1);
        }
    }

    /// <summary>Clears the values that an earlier run left on the stack.</summary>
    public void Reset()
    {
        if (_stack.Length > KeptSlots)
        {
            _stack = new LuaValue[KeptSlots];
            _frames = new CallFrame[KeptSlots];
        }
        else
        {
            Array.Clear(_stack);
            Array.Clear(_frames);
        }

        _depth = _top = 0;
    }

    /// <summary>An error with the place where a script is now, if it is a script that runs.</summary>
    public LuaException Error(string message) => new(LuaString.Of(Where(0) + message));

    /// <summary>An error with the place where the function was called that runs now.</summary>
    public LuaException CallerError(string message) => new(LuaString.Of(Where(1) + message));

    /// <summary>The place of a function on the way to the current one, <c>script:line: </c>.</summary>
    /// <param name="level">0 is the one that runs now, 1 the one that has called it.</param>
    /// <returns>Nothing for functions of libraries.</returns>
    public string Where(int level)
    {
        var i = _depth - 1;
        for (; level > 0 && i >= 0; i--)
        {
            level -= 1 + _frames[i].TailCalls;
        }

        return level == 0 && i >= 0 && _frames[i].Closure is { Prototype: var prototype }
            ? $"{ChunkName.Shown(prototype.Script)}:{prototype.Lines[Math.Max(0, _frames[i].Next - 1)]}: "
            : "";
    }

    /// <summary>The name by which the function that runs now was called, or null.</summary>
    public ValueName? CalledName => _depth > 1 ? NameOf(_frames[_depth - 2], 0) : null;

    /// <summary>The error for an operation on a value of the wrong type.</summary>
    private LuaException TypeError(string action, in LuaValue value, int operand)
    {
        var name = _depth > 0 && operand >= 0 ? NameOf(_frames[_depth - 1], operand) : null;
        return Error(name is var (kind, text)
            ? $"attempt to {action} {kind} '{text}' (a {value.TypeName} value)"
            : $"attempt to {action} a {value.TypeName} value");
    }

    private static ValueName? NameOf(in CallFrame frame, int operand) =>
        frame.Closure is { } closure && closure.Prototype.Names.TryGetValue((frame.Next - 1, operand), out var name) ? name : null;
}
