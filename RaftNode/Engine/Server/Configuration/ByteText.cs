using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Converts arbitrary bytes to a string and back without loss. This is needed because redis.conf can use any encoding and passwords are
/// compared as bytes.
/// </summary>
/// <remarks>
/// A byte that isn't valid UTF-8 is mapped to an unpaired surrogate from U+DC80 to U+DCFF, which can't occur in valid text.
/// </remarks>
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
                text.Append(character);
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
