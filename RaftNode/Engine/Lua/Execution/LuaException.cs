using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Represents a Lua error that a script can catch with <c>pcall</c>.</summary>
/// <param name="value">The error value, which is a string unless the script raised a value of another type.</param>
internal sealed class LuaException(LuaValue value) : Exception
{
    public LuaValue Value => value;

    public override string Message => value.As<LuaString>()?.ToString() ?? $"The Lua error object is a {value.TypeName} value.";
}
