namespace RaftNode.Lua.Values;

/// <summary>A function of a script, or one that a library has.</summary>
internal abstract class LuaFunction;
