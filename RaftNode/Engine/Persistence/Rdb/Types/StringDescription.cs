using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for strings.</summary>
internal sealed class StringDescription : TypeDescription
{
    public override DataType Type => DataType.String;

    public override ReadOnlySpan<byte> Name => "string"u8;

    public override bool MayBeEmpty => true;

    public override IReadOnlyList<RdbType> FileTypes { get; } = [RdbType.String];

    public override RdbType FileTypeOf(Entry entry, ObjectStore objects, int version) => RdbType.String;

    public override void Write(RdbWriter writer, Entry entry, ObjectStore objects, Action written)
    {
        if (entry.Encoding == DataEncoding.Integer)
        {
            writer.WriteNumber(entry.Number);
        }
        else
        {
            writer.WriteString(entry.Bytes);
        }

        written();
    }

    public override Entry Read(RdbType type, RdbValueReader source, in RdbTarget target) =>
        target.Database.SetString(target.Place, target.Key, source.Reader.ReadString());

    public override void WriteRequests(IRequestTarget requests, Entry entry, ObjectStore objects)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        Begin(requests, "SET"u8, entry, 1);
        requests.Write(StringValues.TextOf(entry, scratch));
    }

    public override void AddTo(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        Span<byte> digits = stackalloc byte[IntegerText.MaxBytes];
        digest.Append(StringValues.TextOf(entry, digits));
    }
}
