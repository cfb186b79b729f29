using RaftNode.Lua.Compiler;
using RaftNode.Lua.Syntax;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>An instance of Lua: global variables, and all that its functions share. It belongs to one thread at a time.</summary>
internal sealed class LuaState
{
    /// <summary>Calls and backward jumps between two calls of <see cref="Interrupt"/>: some tens of microseconds.</summary>
    private const int StepsAtOnce = 10_000;

    private const int BytesOfStep = 64;

    private int _steps = StepsAtOnce;

    public LuaState() => Main = Current = new LuaThread(this);

    public LuaTable Globals { get; } = new();

    public LuaTable? StringMetatable { get; set; }

    /// <summary>The thread for all code outside coroutines.</summary>
    public LuaThread Main { get; }

    public LuaThread Current { get; set; }

    /// <summary>The depth of nested calls from library functions. Each uses the native stack.</summary>
    public int NativeCalls { get; set; }

    /// <summary>Called periodically while a script runs. An exception from it ends the script, and no <c>pcall</c> catches it.</summary>
    public Action? Interrupt { get; set; }

    /// <summary>The function <c>next</c>, which loops can do without calling it.</summary>
    public LuaFunction? Next { get; set; }

    /// <summary>Compiles a script.</summary>
    /// <exception cref="LuaSyntaxException">The script is not valid Lua.</exception>
    public LuaClosure Load(ReadOnlyMemory<byte> script, string name) => Load(FunctionCompiler.Compile(script, name));

    /// <summary>Makes a function of this instance from code that any number of them share.</summary>
    public LuaClosure Load(FunctionPrototype prototype) => new(prototype, [], Globals);

    /// <summary>Counts a step that a script could repeat without end.</summary>
    public void Step()
    {
        if (--_steps < 0)
        {
            LookOutside();
        }
    }

    /// <summary>Counts the work of a library function on a long string or table.</summary>
    /// <param name="length">
    /// The length of the string or the table: as many bytes as <see cref="BytesOfStep"/> take as long as a step.
    /// </param>
    public void Step(int length)
    {
        _steps -= length / BytesOfStep;
        if (_steps < 0)
        {
            LookOutside();
        }
    }

    private void LookOutside()
    {
        _steps = StepsAtOnce;
        Interrupt?.Invoke();
    }

    public LuaTable? MetatableOf(in LuaValue value) =>
        value.Is<LuaTable>(out var table) ? table.Metatable : value.Type == LuaType.String ? StringMetatable : null;

    /// <summary>The metamethod of a value for an operation, which may be any value; nil if there is none.</summary>
    public LuaValue MetamethodOf(in LuaValue value, LuaString name) => MetatableOf(value) is { } metatable ? metatable[name] : default;
}
