using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>An error that a script can catch with <c>pcall</c>.</summary>
/// <param name="value">The error: a string, unless a script has thrown another value.</param>
internal sealed class LuaException(LuaValue value) : Exception
{
    public LuaValue Value => value;

    public override string Message => value.As<LuaString>()?.ToString() ?? $"an error that is a {value.TypeName}";
}
