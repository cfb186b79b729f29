using RaftNode.Lua.Compiler;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>A function of a script with the variables around it.</summary>
/// <param name="prototype">The function's compiled code.</param>
/// <param name="boxes">The variables of outer functions that it uses.</param>
/// <param name="globals">The global variables that it sees.</param>
internal sealed class LuaClosure(FunctionPrototype prototype, Box[] boxes, LuaTable globals) : LuaFunction
{
    public FunctionPrototype Prototype => prototype;

    public Box[] Boxes => boxes;

    public LuaTable Globals => globals;
}

/// <summary>A function of a library.</summary>
/// <param name="body">Does its work.</param>
internal sealed class LuaBuiltin(BuiltinBody body) : LuaFunction
{
    public BuiltinBody Body => body;
}

/// <summary>Does the work of a function of a library.</summary>
/// <param name="call">The arguments, and the way to return values.</param>
/// <returns>The number of values that it has returned.</returns>
internal delegate int BuiltinBody(in LuaCall call);

/// <summary>A local variable that functions within its own use too.</summary>
internal sealed class Box
{
    public LuaValue Value;
}
