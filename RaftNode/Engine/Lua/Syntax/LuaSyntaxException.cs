namespace RaftNode.Lua.Syntax;

/// <summary>Thrown when a script is not valid Lua.</summary>
internal sealed class LuaSyntaxException(string message) : Exception(message);
