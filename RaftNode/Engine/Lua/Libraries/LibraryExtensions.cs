using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Puts functions of libraries into tables.</summary>
internal static class LibraryExtensions
{
    public static LuaFunction Add(this LuaTable table, string name, BuiltinBody body)
    {
        var function = new LuaBuiltin(body);
        table[LuaString.Of(name)] = function;
        return function;
    }

    /// <summary>Adds a library to the global variables.</summary>
    public static LuaTable AddLibrary(this LuaTable globals, string name)
    {
        var library = new LuaTable();
        globals[LuaString.Of(name)] = library;
        return library;
    }
}
