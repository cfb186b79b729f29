using RaftNode.Lua.Execution;
using RaftNode.Lua.Libraries;
using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>
/// Provides the global variables for function libraries. While a library is loading, only <c>redis.register_function</c>, logging and the
/// version constants are available. When its functions run, they see the same globals as scripts.
/// </summary>
internal sealed class LibraryGlobals
{
    private readonly LuaTable _whileLoading = new();
    private readonly LuaTable _whileRunning;
    private readonly LuaTable _metatable = new();

    /// <summary>Initializes the global variables for function libraries.</summary>
    /// <param name="state">The Lua state that provides the script globals.</param>
    /// <param name="register">The implementation of <c>redis.register_function</c>.</param>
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

    /// <summary>Gets the table of global variables that library code uses.</summary>
    public LuaTable Table { get; } = new();

    /// <summary>Gets or sets whether a library's top-level code is running, as opposed to one of its functions.</summary>
    public bool IsLoading
    {
        get => ReferenceEquals(_metatable[Metamethods.Index].As<LuaTable>(), _whileLoading);
        set => _metatable[Metamethods.Index] = value ? _whileLoading : _whileRunning;
    }

    private static bool IsForLibraries(string name) =>
        name == "log" || name.StartsWith("LOG_", StringComparison.Ordinal) || name.StartsWith("REDIS_VERSION", StringComparison.Ordinal);
}
