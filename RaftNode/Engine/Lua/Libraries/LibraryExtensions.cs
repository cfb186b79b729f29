using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Provides extension methods for registering built-in functions and libraries in Lua tables.</summary>
internal static class LibraryExtensions
{
    public static LuaFunction Add(this LuaTable table, string name, BuiltinBody body)
    {
        var function = new LuaBuiltin(body);
        table[LuaString.Of(name)] = function;
        return function;
    }

    /// <summary>Creates an empty library table and stores it in a global variable.</summary>
    public static LuaTable AddLibrary(this LuaTable globals, string name)
    {
        var library = new LuaTable();
        globals[LuaString.Of(name)] = library;
        return library;
    }
}
