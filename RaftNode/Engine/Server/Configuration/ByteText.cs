using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Converts any bytes to text and back without loss: redis.conf may be in any code page, and a password is compared as bytes. A byte that
/// is not UTF-8 becomes a character from U+DC80 to U+DCFF, which valid text never has alone.
/// </summary>
internal static class ByteText
{
    private const char ByteZero = '\udc00';

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var character, out var length) == OperationStatus.Done)
            {
                text.Append(character.ToString());
            }
            else
            {
                foreach (var value in bytes[..length])
                {
                    text.Append((char)(ByteZero + value));
                }
            }

            bytes = bytes[length..];
        }

        return text.ToString();
    }

    public static byte[] Encode(ReadOnlySpan<char> text)
    {
        var bytes = new ArrayBufferWriter<byte>(text.Length + 1);
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out var character, out var length) == OperationStatus.Done)
            {
                bytes.Advance(character.EncodeToUtf8(bytes.GetSpan(character.Utf8SequenceLength)));
            }
            else
            {
                bytes.Write([(byte)(text[0] - ByteZero)]);
            }

            text = text[length..];
        }

        return bytes.WrittenSpan.ToArray();
    }
}
