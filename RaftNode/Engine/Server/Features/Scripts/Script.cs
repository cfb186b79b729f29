using RaftNode.Lua.Compiler;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Represents a Lua script.</summary>
/// <param name="hash">The SHA-1 hash of the source code, which identifies the script.</param>
/// <param name="text">The source code of the script.</param>
internal sealed class Script(string hash, byte[] text)
{
    /// <summary>The Lua chunk name that identifies scripts in error messages.</summary>
    private const string ChunkName = "@user_script";

    private readonly (ScriptFlags Flags, int Start) _shebang = Shebang.Read(text);
    private FunctionPrototype? _prototype;

    public string Hash { get; } = hash;

    public byte[] Text { get; } = text;

    /// <summary>Gets the flags declared in the script's shebang line.</summary>
    public ScriptFlags Flags => _shebang.Flags;

    /// <summary>Gets the compiled script. A script that was loaded from a snapshot is compiled when it first runs.</summary>
    public FunctionPrototype Prototype => _prototype ??= FunctionCompiler.Compile(Text.AsMemory(_shebang.Start), ChunkName);

    /// <summary>Validates and compiles a script.</summary>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The source code isn't valid Lua.</exception>
    /// <exception cref="ScriptException">The shebang is invalid.</exception>
    public static Script Compile(string hash, ReadOnlySpan<byte> text)
    {
        ByteOrderMark.ThrowIfPresent(text);
        var script = new Script(hash, text.ToArray());
        _ = script.Prototype;
        return script;
    }
}
