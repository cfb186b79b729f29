using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Reads Redis 8.10 template-encoded hashes, which share their field names, and converts them to regular hashes.</summary>
/// <remarks>
/// An RDB file stores each template once, before the keys. A DUMP payload stores the field names before the values.
/// <code>
/// template          id, count, name...
/// names             0, listpack  |  1, count, name...
/// type 29 (payload) names, listpack (id, value...)
/// type 30 (file)    listpack (id, value...)
/// type 31 (payload) names, value...
/// type 32 (file)    id, value...
/// </code>
/// </remarks>
internal sealed class HashTemplates(RdbValueReader source)
{
    private const ulong NamesInListpack = 0;
    private const ulong NamesAsStrings = 1;

    private readonly RdbReader _reader = source.Reader;
    private readonly Dictionary<ulong, List<byte[]>> _templates = [];

    public static IReadOnlyList<RdbType> FileTypes { get; } =
    [
        RdbType.HashTemplateListpack, RdbType.HashTemplateListpackById, RdbType.HashTemplateStrings, RdbType.HashTemplateStringsById,
    ];

    public void ReadTemplate()
    {
        if (!_templates.TryAdd(_reader.ReadLength(), ReadStrings()))
        {
            throw _reader.Error("The file contains a duplicate hash template");
        }
    }

    public Entry ReadHash(RdbType type, in RdbTarget target)
    {
        var hash = RdbHashTtlReader.CreateHash(source, target);
        var names = type is RdbType.HashTemplateListpack or RdbType.HashTemplateStrings ? ReadNames() : null;
        if (type is RdbType.HashTemplateListpack or RdbType.HashTemplateListpackById)
        {
            ReadPackedValues(hash, names);
        }
        else
        {
            foreach (var name in names ?? GetNames(_reader.ReadLength()))
            {
                RdbHashTtlReader.Add(source, hash, name, _reader.ReadString());
            }
        }

        return hash.Entry;
    }

    private void ReadPackedValues(HashValue hash, List<byte[]>? names)
    {
        var elements = ReadElements();
        if (elements.Count == 0 || !ulong.TryParse(elements[0], out var id))
        {
            throw _reader.Error("A template-encoded hash does not begin with a template ID");
        }

        names ??= GetNames(id);
        if (elements.Count - 1 != names.Count)
        {
            throw _reader.Error($"A hash has {elements.Count - 1} values for {names.Count} fields");
        }

        for (var i = 0; i < names.Count; i++)
        {
            RdbHashTtlReader.Add(source, hash, names[i], elements[i + 1]);
        }
    }

    private List<byte[]> GetNames(ulong id) =>
        _templates.GetValueOrDefault(id) ?? throw _reader.Error($"Hash template {id} was not found");

    private List<byte[]> ReadNames() => _reader.ReadLength() switch
    {
        NamesInListpack => ReadElements(),
        NamesAsStrings => ReadStrings(),
        var form => throw _reader.Error($"Unknown encoding {form} for hash field names"),
    };

    private List<byte[]> ReadStrings()
    {
        var strings = new List<byte[]>();
        for (var left = _reader.ReadLength(); left > 0; left--)
        {
            strings.Add(_reader.ReadString().ToArray());
        }

        return strings;
    }

    private List<byte[]> ReadElements()
    {
        var listpack = source.ReadListpack();
        var elements = new List<byte[]>();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var place = Listpack.First; place < listpack.End; place = listpack.Next(place))
        {
            elements.Add(listpack[place].Text(scratch).ToArray());
        }

        Listpack.Free(listpack.Block);
        return elements;
    }
}
