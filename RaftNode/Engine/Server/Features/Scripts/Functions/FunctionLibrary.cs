using RaftNode.Lua.Values;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>A library: its text, and the functions that it has registered.</summary>
/// <param name="Name">The library's name.</param>
/// <param name="Text">The whole source text, as a client has sent it.</param>
internal sealed record FunctionLibrary(string Name, byte[] Text)
{
    /// <summary>The library's functions by name, ignoring case.</summary>
    public Dictionary<string, Function> Functions { get; } = new(StringComparer.OrdinalIgnoreCase);
}

/// <summary>A function that FCALL runs.</summary>
/// <param name="Name">The function's name.</param>
/// <param name="Description">The description that its library gives, or null.</param>
/// <param name="Flags">The flags, which say what it may do.</param>
/// <param name="Body">The Lua function, which is given the keys and the arguments.</param>
internal sealed record Function(string Name, LuaString? Description, ScriptFlags Flags, LuaFunction Body);
