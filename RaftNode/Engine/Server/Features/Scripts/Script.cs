using RaftNode.Lua.Compiler;

namespace RaftNode.Server.Features.Scripts;

/// <summary>A script that can be run.</summary>
/// <param name="hash">The hash of the text, which names the script.</param>
/// <param name="text">The text of the script.</param>
internal sealed class Script(string hash, byte[] text)
{
    /// <summary>The name of every script in errors.</summary>
    private const string ChunkName = "@user_script";

    private readonly (ScriptFlags Flags, int Start) _head = Shebang.Read(text);
    private FunctionPrototype? _prototype;

    public string Hash { get; } = hash;

    public byte[] Text { get; } = text;

    /// <summary>The flags in the script's first line.</summary>
    public ScriptFlags Flags => _head.Flags;

    /// <summary>The compiled code. A script from a snapshot is compiled at its first run.</summary>
    public FunctionPrototype Prototype => _prototype ??= FunctionCompiler.Compile(Text.AsMemory(_head.Start), ChunkName);

    /// <summary>Compiles a text that may be invalid.</summary>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The text is not valid Lua.</exception>
    /// <exception cref="ScriptException">The shebang is invalid.</exception>
    public static Script Compile(string hash, ReadOnlySpan<byte> text)
    {
        ByteOrderMark.Refuse(text);
        var script = new Script(hash, text.ToArray());
        _ = script.Prototype;
        return script;
    }
}
