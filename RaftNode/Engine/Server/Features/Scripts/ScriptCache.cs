using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using RaftNode.Store.Scripts;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Caches Lua scripts by SHA-1 hash. The cache holds all scripts added with SCRIPT LOAD and the most recently used scripts sent with EVAL.
/// </summary>
/// <param name="texts">
/// The source code of the scripts added with SCRIPT LOAD. These are kept until SCRIPT FLUSH and are replicated to all nodes of a Raft
/// group.
/// </param>
internal sealed class ScriptCache(ScriptSources texts)
{
    /// <summary>
    /// The maximum number of EVAL scripts to cache, as in Redis 7.4 and later. The limit is needed because some applications generate a new
    /// script for each call.
    /// </summary>
    private const int MaxEvalScripts = 500;

    private readonly Dictionary<string, Script> _loaded = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LinkedListNode<Script>> _evalScripts = new(StringComparer.Ordinal);

    /// <summary>The cached EVAL scripts, ordered from least to most recently used.</summary>
    private readonly LinkedList<Script> _lru = new();

    /// <summary>
    /// The script from the last EVAL. The next EVAL often sends the same script, and comparing the source is cheaper than hashing it.
    /// </summary>
    private Script? _latest;
    private long _generation;
    private long _evalBytes;

    public int Count => Loaded.Count + _evalScripts.Count;

    /// <summary>Gets the total size of the source code of all cached scripts, in bytes.</summary>
    public long Bytes => texts.Bytes + _evalBytes;

    /// <summary>
    /// Gets the scripts added with SCRIPT LOAD, keyed by hash. The dictionary is rebuilt if a snapshot has replaced the stored scripts.
    /// </summary>
    private Dictionary<string, Script> Loaded
    {
        get
        {
            if (_generation != texts.Generation)
            {
                _loaded.Clear();
                foreach (var text in texts.All.Select(RemoveMarker))
                {
                    var script = new Script(ComputeHash(text), text);
                    _loaded.Add(script.Hash, script);
                }

                _generation = texts.Generation;
            }

            return _loaded;
        }
    }

    /// <summary>Returns the SHA-1 hash that identifies a script, as lowercase hexadecimal.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "Redis clients identify scripts by SHA-1. The hash isn't used for security.")]
    public static string ComputeHash(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA1.HashData(text));

    /// <summary>Returns the script with the given hash, ignoring case, or null if it isn't cached.</summary>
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

        if (!_evalScripts.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(hash, out var node))
        {
            return null;
        }

        _lru.Remove(node);
        _lru.AddLast(node);
        return node.Value;
    }

    /// <summary>Returns the cached script for an EVAL command, compiling and caching it first if it is new.</summary>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The source code isn't valid Lua.</exception>
    /// <exception cref="ScriptException">The shebang is invalid.</exception>
    public Script GetOrCompile(ReadOnlySpan<byte> text)
    {
        if (_latest is { } latest && text.SequenceEqual(latest.Text))
        {
            return latest;
        }

        var hash = ComputeHash(text);
        if (Find(hash) is { } cached)
        {
            return _latest = cached;
        }

        var script = _latest = Script.Compile(hash, text);
        _evalScripts.Add(hash, _lru.AddLast(script));
        _evalBytes += text.Length;
        while (_evalScripts.Count > MaxEvalScripts || (_evalBytes > ScriptSources.MaxBytes && _evalScripts.Count > 1))
        {
            Evict(_lru.First!);
        }

        return script;
    }

    /// <summary>Adds a script that stays in the cache until SCRIPT FLUSH.</summary>
    /// <param name="text">The source code of the script.</param>
    /// <param name="isValidated">
    /// Whether the script is being replayed from a log and was therefore already validated. Such a script is compiled when it first runs.
    /// </param>
    /// <param name="isNew">Set to true if the script wasn't already loaded.</param>
    /// <exception cref="Lua.Syntax.LuaSyntaxException">The source code isn't valid Lua.</exception>
    /// <exception cref="ScriptException">
    /// The shebang is invalid, or the script is rejected, for example because the cache is full.
    /// </exception>
    public Script Load(ReadOnlySpan<byte> text, bool isValidated, out bool isNew)
    {
        text = isValidated ? RemoveMarker(text.ToArray()) : text;
        var hash = ComputeHash(text);
        isNew = !Loaded.TryGetValue(hash, out var script);
        if (isNew)
        {
            if (!isValidated && texts.Bytes + text.Length > ScriptSources.MaxBytes)
            {
                throw new ScriptException(
                    $"ERR the loaded scripts would exceed the limit of {ScriptSources.MaxBytes >> 20} MB. Use SCRIPT FLUSH to remove them");
            }

            script = isValidated ? new Script(hash, text.ToArray()) : Script.Compile(hash, text);
            _loaded.Add(hash, script);
            texts.Add(script.Text);
            _generation = texts.Generation;
            if (_evalScripts.TryGetValue(hash, out var node))
            {
                Evict(node);
            }
        }

        return script!;
    }

    public void Clear()
    {
        texts.Clear();
        _evalScripts.Clear();
        _lru.Clear();
        _latest = null;
        _evalBytes = 0;
    }

    /// <summary>
    /// Returns the source code of a script from a log or a snapshot. Releases 0.4 to 0.7 stored a script with a leading <c>!</c> if its
    /// shebang contained a tab, a carriage return or a quote. No valid script starts with that character.
    /// </summary>
    private static byte[] RemoveMarker(byte[] stored) => stored is [(byte)'!', .. var text] ? text : stored;

    private void Evict(LinkedListNode<Script> node)
    {
        _evalScripts.Remove(node.Value.Hash);
        _lru.Remove(node);
        _evalBytes -= node.Value.Text.Length;
    }
}
