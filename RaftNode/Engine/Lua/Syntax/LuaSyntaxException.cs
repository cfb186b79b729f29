namespace RaftNode.Lua.Syntax;

/// <summary>A script is not Lua.</summary>
internal sealed class LuaSyntaxException(string message) : Exception(message);
