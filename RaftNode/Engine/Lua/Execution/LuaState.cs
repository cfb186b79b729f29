using RaftNode.Lua.Compiler;
using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Represents a Lua interpreter instance, including its global variables. Only one thread can use an instance at a time.</summary>
internal sealed class LuaState
{
    /// <summary>
    /// The number of steps (calls and backward jumps) between invocations of <see cref="Interrupt"/>. This corresponds to tens of
    /// microseconds.
    /// </summary>
    private const int StepsPerInterrupt = 10_000;

    private const int BytesPerStep = 64;

    private int _steps = StepsPerInterrupt;

    public LuaState() => Main = Current = new LuaThread(this);

    public LuaTable Globals { get; } = new();

    public LuaTable? StringMetatable { get; set; }

    /// <summary>Gets the main Lua thread, which runs all code outside of coroutines.</summary>
    public LuaThread Main { get; }

    public LuaThread Current { get; set; }

    /// <summary>Gets or sets the depth of nested calls made from C# code. Each of these calls consumes native stack space.</summary>
    public int NativeCalls { get; set; }

    /// <summary>
    /// Gets or sets a callback that is invoked periodically while a script runs. An exception from the callback aborts the script and can't
    /// be caught by <c>pcall</c>.
    /// </summary>
    public Action? Interrupt { get; set; }

    /// <summary>
    /// Gets or sets the built-in <c>next</c> function. Generic <c>for</c> loops recognize this function and iterate without calling it.
    /// </summary>
    public LuaFunction? Next { get; set; }

    /// <summary>Compiles a script and returns its main function.</summary>
    /// <exception cref="LuaSyntaxException">The script is not valid Lua.</exception>
    public LuaClosure Load(ReadOnlyMemory<byte> script, string name) => Load(FunctionCompiler.Compile(script, name));

    /// <summary>Creates a closure for this Lua state from a compiled prototype, which can be shared with other states.</summary>
    public LuaClosure Load(FunctionPrototype prototype) => new(prototype, [], Globals);

    /// <summary>Counts one execution step, such as a call or a loop iteration, so that long-running scripts can be interrupted.</summary>
    public void Step()
    {
        if (--_steps < 0)
        {
            RaiseInterrupt();
        }
    }

    /// <summary>Counts the work that a library function does on a long string or table as execution steps.</summary>
    /// <param name="length">The length of the string or table. Every <see cref="BytesPerStep"/> units count as one step.</param>
    public void Step(int length)
    {
        _steps -= length / BytesPerStep;
        if (_steps < 0)
        {
            RaiseInterrupt();
        }
    }

    private void RaiseInterrupt()
    {
        _steps = StepsPerInterrupt;
        Interrupt?.Invoke();
    }

    public LuaTable? GetMetatable(in LuaValue value) =>
        value.Is<LuaTable>(out var table) ? table.Metatable : value.Type == LuaType.String ? StringMetatable : null;

    /// <summary>Returns the named metamethod of a value, or nil if there is none. The result isn't necessarily a function.</summary>
    public LuaValue GetMetamethod(in LuaValue value, LuaString name) => GetMetatable(value) is { } metatable ? metatable[name] : default;
}
