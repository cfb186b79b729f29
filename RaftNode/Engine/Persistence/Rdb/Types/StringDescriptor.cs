using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Persistence.Rdb.Types;

/// <summary>Implements serialization and other type-specific operations for strings.</summary>
internal sealed class StringDescriptor : DataTypeDescriptor
{
    public override DataType Type => DataType.String;

    public override ReadOnlySpan<byte> Name => "string"u8;

    public override bool CanBeEmpty => true;

    public override IReadOnlyList<RdbType> RdbTypes { get; } = [RdbType.String];

    public override RdbType GetRdbType(Entry entry, ObjectStore objects, int version) => RdbType.String;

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
        target.Database.SetString(target.Lookup, target.Key, source.Reader.ReadString());

    public override void WriteCommands(ICommandWriter requests, Entry entry, ObjectStore objects)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        Begin(requests, "SET"u8, entry, 1);
        requests.Write(StringValues.GetText(entry, scratch));
    }

    public override void AddToDigest(ValueDigest digest, Entry entry, ObjectStore objects)
    {
        Span<byte> digits = stackalloc byte[IntegerText.MaxBytes];
        digest.Append(StringValues.GetText(entry, digits));
    }
}
