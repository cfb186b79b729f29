using RaftNode.Lua.Compiler;
using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>
/// Represents a Lua thread, which runs functions on its own stack. The main thread and each coroutine are separate instances.
/// </summary>
/// <param name="state">The Lua state that the thread belongs to.</param>
internal sealed partial class LuaThread(LuaState state)
{
    /// <summary>The maximum call depth of Lua functions.</summary>
    private const int MaxFrames = 20_000;

    /// <summary>The maximum depth of nested calls from built-in functions and metamethods, which consume native stack space.</summary>
    private const int MaxNativeCalls = 200;

    /// <summary>The limit on the number of values that the unpack functions and <c>string.byte</c> can return.</summary>
    public const int MaxResults = 8_000;

    /// <summary>The number of stack slots that a built-in function can fill with results without growing the stack.</summary>
    private const int FreeSlots = 20;

    /// <summary>The number of stack slots that are retained between script runs. A larger stack is discarded on reset.</summary>
    private const int RetainedSlots = 256;

    private LuaValue[] _stack = new LuaValue[RetainedSlots];
    private CallFrame[] _frames = new CallFrame[FreeSlots];
    private int _depth;

    /// <summary>
    /// The top of the stack, which is the first slot after the values of the running built-in function or after the results of the last
    /// call.
    /// </summary>
    private int _top;

    public LuaState State => state;

    /// <summary>Calls a Lua function from host code.</summary>
    /// <returns>The function's results.</returns>
    /// <exception cref="LuaException">The function raised an error.</exception>
    public LuaValue[] Call(LuaFunction function, params ReadOnlySpan<LuaValue> arguments)
    {
        var slot = ScratchSlot;
        PrepareCall(slot, function, arguments);
        Call(slot, arguments.Length, wanted: -1);
        return _stack[slot.._top];
    }

    /// <summary>Calls a function and returns its first result.</summary>
    public LuaValue CallOne(in LuaValue function, params ReadOnlySpan<LuaValue> arguments)
    {
        var (slot, top) = (ScratchSlot, _top);
        PrepareCall(slot, function, arguments);
        Call(slot, arguments.Length, wanted: 1);
        _top = top;
        return _stack[slot];
    }

    /// <summary>Calls a function in protected mode, like <c>pcall</c>.</summary>
    /// <param name="first">
    /// The stack slot of the function, which is followed by its arguments. The results or the error are stored starting at this slot.
    /// </param>
    /// <param name="count">The number of arguments.</param>
    /// <param name="onError">An optional error handler that converts the error to the value that the caller receives.</param>
    /// <returns><see langword="true"/> if the call succeeded.</returns>
    public bool TryCall(int first, int count, Func<LuaValue, LuaValue>? onError = null)
    {
        var (depth, nativeCalls) = (_depth, state.NativeCalls);
        try
        {
            Call(first, count, wanted: -1);
            return true;
        }
        catch (LuaException exception)
        {
            // Run the error handler before unwinding the frames, so that it can see where the error occurred.
            state.NativeCalls = nativeCalls;
            var value = onError is null ? exception.Value : onError(exception.Value);
            _depth = depth;
            _stack[first] = value;
            _top = first + 1;
            return false;
        }
    }

    /// <summary>Calls a Lua function from host code in protected mode.</summary>
    /// <param name="function">The function to call.</param>
    /// <param name="onError">An error handler that converts the error to the value that the caller receives.</param>
    /// <param name="result">The function's first result, or the error.</param>
    /// <param name="arguments">The arguments to pass to the function.</param>
    /// <returns><see langword="true"/> if the call succeeded.</returns>
    public bool TryCall(
        LuaFunction function, Func<LuaValue, LuaValue> onError, out LuaValue result, params ReadOnlySpan<LuaValue> arguments)
    {
        var slot = ScratchSlot;
        PrepareCall(slot, function, arguments);
        var succeeded = TryCall(slot, arguments.Length, onError);
        result = _top > slot ? _stack[slot] : default;
        return succeeded;
    }

    /// <summary>
    /// Gets the script name and line number where the current error was raised. An error in a built-in function is attributed to its call
    /// site.
    /// </summary>
    public (string Script, int Line) ErrorLocation
    {
        get
        {
            var i = _depth > 1 && _frames[_depth - 1].Closure is null ? _depth - 2 : _depth - 1;
            return i >= 0 && _frames[i].Closure is { Prototype: var prototype }
                ? (prototype.Script, prototype.Lines[Math.Max(0, _frames[i].Next - 1)])
                : ("=[C]", -1);
        }
    }

    /// <summary>Clears the values that a previous script run left on the stack.</summary>
    public void Reset()
    {
        if (_stack.Length > RetainedSlots)
        {
            _stack = new LuaValue[RetainedSlots];
            _frames = new CallFrame[RetainedSlots];
        }
        else
        {
            Array.Clear(_stack);
            Array.Clear(_frames);
        }

        _depth = _top = 0;
    }

    /// <summary>Creates an error whose message is prefixed with the current source location, if a Lua function is running.</summary>
    public LuaException Error(string message) => new(LuaString.Of(Where(0) + message));

    /// <summary>Creates an error whose message is prefixed with the source location of the current function's caller.</summary>
    public LuaException CallerError(string message) => new(LuaString.Of(Where(1) + message));

    /// <summary>Returns the source location of a function on the call stack, in the form <c>script:line: </c>.</summary>
    /// <param name="level">The stack level, where 0 is the running function and 1 is its caller.</param>
    /// <returns>The location, or an empty string for a built-in function.</returns>
    public string Where(int level)
    {
        var i = _depth - 1;
        for (; level > 0 && i >= 0; i--)
        {
            level -= 1 + _frames[i].TailCalls;
        }

        return level == 0 && i >= 0 && _frames[i].Closure is { Prototype: var prototype }
            ? $"{ChunkName.Format(prototype.Script)}:{prototype.Lines[Math.Max(0, _frames[i].Next - 1)]}: "
            : "";
    }

    /// <summary>Gets the name by which the running function was called, or <see langword="null"/> if the name is unknown.</summary>
    public ValueName? CalledName => _depth > 1 ? GetOperandName(_frames[_depth - 2], 0) : null;

    /// <summary>Creates the error for an operation on a value of the wrong type.</summary>
    private LuaException TypeError(string action, in LuaValue value, int operand)
    {
        var name = _depth > 0 && operand >= 0 ? GetOperandName(_frames[_depth - 1], operand) : null;
        return Error(name is var (kind, text)
            ? $"attempt to {action} {kind} '{text}' (a {value.TypeName} value)"
            : $"attempt to {action} a {value.TypeName} value");
    }

    private static ValueName? GetOperandName(in CallFrame frame, int operand) =>
        frame.Closure is { } closure && closure.Prototype.Names.TryGetValue((frame.Next - 1, operand), out var name) ? name : null;
}
