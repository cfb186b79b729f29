using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>Represents a function library and the functions that it registered.</summary>
/// <param name="Name">The name of the library.</param>
/// <param name="Text">The complete source code, as sent by the client.</param>
internal sealed record FunctionLibrary(string Name, byte[] Text)
{
    /// <summary>Gets the library's functions, keyed by case-insensitive name.</summary>
    public Dictionary<string, Function> Functions { get; } = new(StringComparer.OrdinalIgnoreCase);
}

/// <summary>Represents a function that can be called with FCALL.</summary>
/// <param name="Name">The name of the function.</param>
/// <param name="Description">The description that was registered with the function, or null.</param>
/// <param name="Flags">The flags that control what the function may do.</param>
/// <param name="Body">The Lua callback, which receives the keys and the arguments.</param>
internal sealed record Function(string Name, LuaString? Description, ScriptFlags Flags, LuaFunction Body);
