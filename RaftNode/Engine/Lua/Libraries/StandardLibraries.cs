using RaftNode.Lua.Execution;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// All libraries that scripts of Redis have, but for <c>redis</c> itself. Those that reach files, the process or its memory are absent.
/// </summary>
internal static class StandardLibraries
{
    /// <summary>Adds the standard libraries to an instance of Lua.</summary>
    /// <param name="state">The instance.</param>
    /// <param name="random">The source of the instance's random numbers.</param>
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
