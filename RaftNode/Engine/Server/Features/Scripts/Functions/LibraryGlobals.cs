using RaftNode.Lua.Execution;
using RaftNode.Lua.Libraries;
using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>
/// The global variables of libraries. While the code of one runs there is little more than <c>redis.register_function</c>; its functions
/// find later what every script has.
/// </summary>
internal sealed class LibraryGlobals
{
    private readonly LuaTable _whileLoading = new();
    private readonly LuaTable _whileRunning;
    private readonly LuaTable _metatable = new();

    /// <summary>Creates the globals that libraries see.</summary>
    /// <param name="state">Provides the globals of scripts.</param>
    /// <param name="register">The function <c>register_function</c>.</param>
    public LibraryGlobals(LuaState state, BuiltinBody register)
    {
        _whileRunning = state.Globals;
        var all = state.Globals[LuaString.Of("redis"u8)].As<LuaTable>()!;
        var redis = _whileLoading.AddLibrary("redis");
        redis.Add("register_function", register);
        LuaValue key = default;
        while (all.Next(ref key, out var value) == true)
        {
            if (IsForLibraries(key.As<LuaString>()!.ToString()))
            {
                redis.Slot(key) = value;
            }
        }

        redis.Metatable = _whileLoading.Metatable = state.Globals.Metatable;
        redis.IsReadOnly = _whileLoading.IsReadOnly = true;
        Table.Metatable = _metatable;
        Table.IsReadOnly = true;
        IsLoading = false;
    }

    /// <summary>The global variables for the code of libraries.</summary>
    public LuaTable Table { get; } = new();

    /// <summary>Whether the code of a library runs, and not one of its functions.</summary>
    public bool IsLoading
    {
        get => ReferenceEquals(_metatable[Metamethods.Index].As<LuaTable>(), _whileLoading);
        set => _metatable[Metamethods.Index] = value ? _whileLoading : _whileRunning;
    }

    private static bool IsForLibraries(string name) =>
        name == "log" || name.StartsWith("LOG_", StringComparison.Ordinal) || name.StartsWith("REDIS_VERSION", StringComparison.Ordinal);
}
