namespace RaftNode.Lua.Values;

/// <summary>Represents a Lua function, which is either defined in a script or built in.</summary>
internal abstract class LuaFunction;
