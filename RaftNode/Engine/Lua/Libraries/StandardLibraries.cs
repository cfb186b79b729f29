using RaftNode.Lua.Execution;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Registers the libraries that Redis provides to Lua scripts, except for <c>redis</c> itself. Libraries that can access files, the
/// process, or its memory are excluded.
/// </summary>
internal static class StandardLibraries
{
    /// <summary>Adds the standard libraries to a Lua state.</summary>
    /// <param name="state">The Lua state.</param>
    /// <param name="random">The random number generator for the <c>math</c> library.</param>
    public static void AddTo(LuaState state, ScriptRandom random)
    {
        BaseLibrary.AddTo(state);
        TableLibrary.AddTo(state);
        StringLibrary.AddTo(state);
        MathLibrary.AddTo(state, random);
        JsonLibrary.AddTo(state);
        StructLibrary.AddTo(state);
        MessagePackLibrary.AddTo(state);
        BitLibrary.AddTo(state);
    }
}
