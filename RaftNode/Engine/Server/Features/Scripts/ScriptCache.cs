using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using RaftNode.Store.Scripts;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// The scripts that this server knows by the hash of their text: those that were loaded, and the latest that EVAL has brought.
/// </summary>
/// <param name="texts">The texts that were loaded. They stay until SCRIPT FLUSH, and the members of a group have them in common.</param>
internal sealed class ScriptCache(ProgramTexts texts)
{
    /// <summary>
    /// The most scripts of EVAL that are known, as in Redis since 7.4: some applications write another text for each call.
    /// </summary>
    private const int MaxPassing = 500;

    private readonly Dictionary<string, Script> _loaded = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LinkedListNode<Script>> _passing = new(StringComparer.Ordinal);

    /// <summary>The scripts of EVAL; the one that was run last is the last.</summary>
    private readonly LinkedList<Script> _byUse = new();

    /// <summary>
    /// The script of the last EVAL, which is mostly that of the next one too: to compare its text costs less than to name it.
    /// </summary>
    private Script? _latest;
    private long _generation;
    private long _passingBytes;

    public int Count => Loaded.Count + _passing.Count;

    /// <summary>The length of the texts of all scripts, in bytes.</summary>
    public long Bytes => texts.Bytes + _passingBytes;

    /// <summary>The loaded ones; a snapshot may have brought others.</summary>
    private Dictionary<string, Script> Loaded
    {
        get
        {
            if (_generation != texts.Generation)
            {
                _loaded.Clear();
                foreach (var text in texts.All.Select(StoredScript.TextOf))
                {
                    var script = new Script(HashOf(text), text);
                    _loaded.Add(script.Hash, script);
                }

                _generation = texts.Generation;
            }

            return _loaded;
        }
    }

    /// <summary>The name of a script: SHA-1 of its text, in lower case.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "Clients name scripts by it. It protects nothing.")]
    public static string HashOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA1.HashData(text));

    /// <summary>The script of a hash in any letter case, or null.</summary>
    public Script? Find(ReadOnlySpan<byte> hash)
    {
        Span<char> name = stackalloc char[2 * SHA1.HashSizeInBytes];
        return Ascii.ToLower(hash, name, out var length) == OperationStatus.Done ? Find(name[..length]) : null;
    }

    private Script? Find(ReadOnlySpan<char> hash)
    {
        if (Loaded.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(hash, out var script))
        {
            return script;
        }

        if (!_passing.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(hash, out var node))
        {
            return null;
        }

        _byUse.Remove(node);
        _byUse.AddLast(node);
        return node.Value;
    }

    /// <summary>The script of an EVAL, which is compiled when it is new.</summary>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The text is not valid Lua.</exception>
    /// <exception cref="ScriptException">The shebang is invalid.</exception>
    public Script Take(ReadOnlySpan<byte> text)
    {
        if (_latest is { } latest && text.SequenceEqual(latest.Text))
        {
            return latest;
        }

        var hash = HashOf(text);
        if (Find(hash) is { } known)
        {
            return _latest = known;
        }

        var script = _latest = Script.Compile(hash, text);
        _passing.Add(hash, _byUse.AddLast(script));
        _passingBytes += text.Length;
        while (_passing.Count > MaxPassing || (_passingBytes > ProgramTexts.MaxBytes && _passing.Count > 1))
        {
            Forget(_byUse.First!);
        }

        return script;
    }

    /// <summary>Keeps a script until all are forgotten.</summary>
    /// <param name="text">The script's text.</param>
    /// <param name="isAccepted">Whether it comes out of a log, and was accepted before: it is compiled when it is run.</param>
    /// <param name="isNew">Whether it was not loaded before.</param>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The text is not valid Lua.</exception>
    /// <exception cref="ScriptException">The shebang is invalid, or the script is refused.</exception>
    public Script Load(ReadOnlySpan<byte> text, bool isAccepted, out bool isNew)
    {
        text = isAccepted ? StoredScript.TextOf(text.ToArray()) : text;
        var hash = HashOf(text);
        isNew = !Loaded.TryGetValue(hash, out var script);
        if (isNew)
        {
            if (!isAccepted && texts.Bytes + text.Length > ProgramTexts.MaxBytes)
            {
                throw new ScriptException(
                    $"ERR the scripts that were loaded would take more than {ProgramTexts.MaxBytes >> 20} MB. SCRIPT FLUSH forgets them");
            }

            script = isAccepted ? new Script(hash, text.ToArray()) : Script.Compile(hash, text);
            _loaded.Add(hash, script);
            texts.Add(StoredScript.Of(script.Text));
            _generation = texts.Generation;
            if (_passing.TryGetValue(hash, out var node))
            {
                Forget(node);
            }
        }

        return script!;
    }

    public void Clear()
    {
        texts.Clear();
        _passing.Clear();
        _byUse.Clear();
        _latest = null;
        _passingBytes = 0;
    }

    private void Forget(LinkedListNode<Script> node)
    {
        _passing.Remove(node.Value.Hash);
        _byUse.Remove(node);
        _passingBytes -= node.Value.Text.Length;
    }
}
