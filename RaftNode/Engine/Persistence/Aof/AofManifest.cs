using System.Text;
using RedisLib.Resp;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// Represents the AOF manifest, which lists the files of a multi-part AOF in load order. The manifest file is replaced atomically, and
/// files that it doesn't list are not part of the AOF.
/// </summary>
/// <remarks>
/// The format is the same as in Redis 7.0, with one line per file:
/// <code>
/// file appendonly.aof.2.base.rdb seq 2 type b
/// file appendonly.aof.1.incr.aof seq 1 type h
/// file appendonly.aof.2.incr.aof seq 2 type i
/// </code>
/// </remarks>
internal sealed record AofManifest
{
    private const string NameKey = "file";
    private const string SequenceKey = "seq";
    private const string KindKey = "type";

    /// <summary>The minimum number of tokens on a manifest line: three keys and their values. Newer Redis versions may add more.</summary>
    private const int MinTokens = 6;

    /// <summary>The length limit for a manifest line. Redis rejects lines of this length or longer.</summary>
    private const int MaxLineLength = 1024;

    public static AofManifest Empty { get; } = new();

    public AofFile? Base { get; init; }

    public IReadOnlyList<AofFile> Increments { get; init; } = [];

    /// <summary>Gets the files that an AOF rewrite has made obsolete.</summary>
    public IReadOnlyList<AofFile> History { get; init; } = [];

    /// <summary>Gets the files to load, in order.</summary>
    public IReadOnlyList<AofFile> Files => Base is null ? Increments : [Base, .. Increments];

    public bool IsEmpty => Base is null && Increments.Count == 0;

    /// <summary>Parses the contents of a manifest file.</summary>
    /// <exception cref="AofException">The manifest is empty or contains an invalid line.</exception>
    public static AofManifest Parse(string text)
    {
        if (text.Length == 0)
        {
            throw new AofException("Found an empty AOF manifest");
        }

        var manifest = Empty;
        var lines = text.Split('\n');
        for (var i = 0; i < lines.Length; i++)
        {
            var isEnd = i == lines.Length - 1;
            if (lines[i].StartsWith('#') || (isEnd && lines[i].Length == 0))
            {
                continue;
            }

            try
            {
                manifest = isEnd || lines[i].Length >= MaxLineLength
                    ? throw new AofException("The AOF manifest file contains too long line, or its last line is not terminated")
                    : manifest.With(ParseLine(lines[i]));
            }
            catch (AofException exception)
            {
                throw new AofException($"{exception.Message}: line {i + 1}, '{lines[i]}'", exception);
            }
        }

        return manifest;
    }

    /// <summary>Returns a copy of this manifest with a new incremental file appended.</summary>
    public AofManifest WithIncrement(string name) => this with { Increments = [.. Increments, NextIncrement(name)] };

    public AofFile NextIncrement(string name) => AofFile.Increment(name, NextSequence(Increments));

    public AofFile NextBase(string name, bool isRdb) => AofFile.Base(name, NextSequence(Base is null ? [] : [Base]), isRdb);

    /// <summary>
    /// Returns a copy of this manifest with a new base file. The old base file and the incremental files that are not kept become history
    /// files.
    /// </summary>
    /// <param name="file">The new base file, as returned by <see cref="NextBase"/>.</param>
    /// <param name="increments">The number of most recent incremental files to keep.</param>
    public AofManifest WithBase(AofFile file, int increments)
    {
        var obsolete = Increments.SkipLast(increments);
        return new AofManifest
        {
            Base = file,
            Increments = [.. Increments.TakeLast(increments)],
            History =
            [
                .. History,
                .. (Base is null ? obsolete : [Base, .. obsolete]).Select(file => file with { Kind = AofFileKind.History }),
            ],
        };
    }

    /// <summary>Returns a copy of this manifest without the specified history files.</summary>
    public AofManifest Without(IReadOnlyList<AofFile> removed) => this with { History = [.. History.Except(removed)] };

    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (var file in (Base is null ? [] : new[] { Base }).Concat(History).Concat(Increments))
        {
            text.Append($"{NameKey} {Quote(file.Name)} {SequenceKey} {file.Sequence} {KindKey} {(char)file.Kind}\n");
        }

        return text.ToString();
    }

    private static AofFile ParseLine(string line)
    {
        if (!InlineWords.TrySplit(Encoding.UTF8.GetBytes(line.Trim()), out var bytes) || bytes.Count < MinTokens || bytes.Count % 2 != 0)
        {
            throw InvalidFormat();
        }

        var words = bytes.Select(Encoding.UTF8.GetString).ToArray();
        var values = words.Chunk(2).GroupBy(pair => pair[0], StringComparer.OrdinalIgnoreCase)
            .ToDictionary(pairs => pairs.Key, pairs => pairs.Last()[1], StringComparer.OrdinalIgnoreCase);
        if (!values.TryGetValue(NameKey, out var name) || name.Length == 0
            || !values.TryGetValue(SequenceKey, out var digits) || !long.TryParse(digits, out var sequence) || sequence < 1
            || !values.TryGetValue(KindKey, out var kind) || kind.Length == 0)
        {
            throw InvalidFormat();
        }

        return Path.GetFileName(name) == name
            ? new AofFile(name, sequence, (AofFileKind)kind[0])
            : throw new AofException("File can't be a path, just a filename");
    }

    private static AofException InvalidFormat() => new("Invalid AOF manifest file format");

    /// <summary>Quotes and escapes a file name using redis-cli syntax if it is empty or contains special characters.</summary>
    private static string Quote(string name)
    {
        if (name.Length > 0
            && !name.Any(character => char.IsWhiteSpace(character) || char.IsControl(character) || character is '"' or '\'' or '\\'))
        {
            return name;
        }

        var text = new StringBuilder("\"");
        foreach (var value in Encoding.UTF8.GetBytes(name))
        {
            text.Append(value switch
            {
                (byte)'"' or (byte)'\\' => $"\\{(char)value}",
                < 0x20 or >= 0x7f => $"\\x{value:x2}",
                _ => ((char)value).ToString(),
            });
        }

        return text.Append('"').ToString();
    }

    /// <summary>
    /// Returns the next unused sequence number. The numbers of history files are skipped too, because those files may still exist.
    /// </summary>
    private long NextSequence(IReadOnlyList<AofFile> files) =>
        files.Concat(History).Select(file => file.Sequence).DefaultIfEmpty(0).Max() + 1;

    private AofManifest With(AofFile file) => file.Kind switch
    {
        AofFileKind.Base => Base is null ? this with { Base = file } : throw new AofException("Found duplicate base file information"),
        AofFileKind.History => this with { History = [.. History, file] },
        AofFileKind.Increment => Increments.Count == 0 || file.Sequence > Increments[^1].Sequence
            ? this with { Increments = [.. Increments, file] }
            : throw new AofException("Found a non-monotonic sequence number"),
        _ => throw new AofException("Unknown AOF file type"),
    };
}
