using System.Text;

namespace TestServers;

/// <summary>
/// A minimal Protocol Buffers reader that keeps length-delimited fields (strings, bytes and nested messages) and skips numeric fields.
/// </summary>
internal sealed class ProtobufMessage
{
    private readonly List<(int Number, ReadOnlyMemory<byte> Bytes)> _fields = [];

    public static ProtobufMessage Read(ReadOnlyMemory<byte> bytes)
    {
        var message = new ProtobufMessage();
        while (!bytes.IsEmpty)
        {
            var tag = ReadNumber(ref bytes);
            switch (tag & 7)
            {
                case 0:
                    _ = ReadNumber(ref bytes);
                    break;
                case 1:
                    bytes = bytes[sizeof(ulong)..];
                    break;
                case 2:
                    var length = (int)ReadNumber(ref bytes);
                    message._fields.Add(((int)(tag >> 3), bytes[..length]));
                    bytes = bytes[length..];
                    break;
                case 5:
                    bytes = bytes[sizeof(uint)..];
                    break;
                default:
                    throw new FormatException($"Unsupported Protocol Buffers wire type {tag & 7}.");
            }
        }

        return message;
    }

    public IEnumerable<ProtobufMessage> Messages(int number) =>
        _fields.Where(field => field.Number == number).Select(field => Read(field.Bytes));

    public string Text(int number) => Encoding.UTF8.GetString(Bytes(number).Span);

    public string Hexadecimal(int number) => Convert.ToHexStringLower(Bytes(number).Span);

    private ReadOnlyMemory<byte> Bytes(int number) => _fields.FirstOrDefault(field => field.Number == number).Bytes;

    private static ulong ReadNumber(ref ReadOnlyMemory<byte> bytes)
    {
        var number = 0UL;
        for (var shift = 0; ; shift += 7)
        {
            var next = bytes.Span[0];
            bytes = bytes[1..];
            number |= (ulong)(next & 127) << shift;
            if (next < 128)
            {
                return number;
            }
        }
    }
}
