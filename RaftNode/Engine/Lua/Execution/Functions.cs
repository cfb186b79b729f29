using RaftNode.Lua.Compiler;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Represents a Lua closure, which is a compiled function together with its upvalues.</summary>
/// <param name="prototype">The function's compiled code.</param>
/// <param name="boxes">The boxes that hold the function's upvalues.</param>
/// <param name="globals">The table of global variables that the function uses.</param>
internal sealed class LuaClosure(FunctionPrototype prototype, Box[] boxes, LuaTable globals) : LuaFunction
{
    public FunctionPrototype Prototype => prototype;

    public Box[] Boxes => boxes;

    public LuaTable Globals => globals;
}

/// <summary>Represents a built-in Lua function that is implemented in C#.</summary>
/// <param name="body">The implementation of the function.</param>
internal sealed class LuaBuiltin(BuiltinBody body) : LuaFunction
{
    public BuiltinBody Body => body;
}

/// <summary>Represents the implementation of a built-in Lua function.</summary>
/// <param name="call">The call context, which provides the arguments and receives the results.</param>
/// <returns>The number of results that the function pushed.</returns>
internal delegate int BuiltinBody(in LuaCall call);

/// <summary>Holds the value of a local variable that is captured by nested functions.</summary>
internal sealed class Box
{
    public LuaValue Value;
}
