using System.Buffers.Binary;
using System.Security.Cryptography;

namespace NodeAgent.Host.Channel;

/// <summary>Holds a message, and the ID that matches a reply to its request.</summary>
internal sealed record Frame(long Id, byte[] Body);

/// <summary>Encrypts or decrypts one direction of a connection. The nonce counts frames, so none can be replayed or reordered.</summary>
/// <remarks>A frame consists of a 32-bit length, the encrypted ID and body, and the AES-GCM tag. Numbers are little-endian.</remarks>
internal sealed class FrameCipher(byte[] key) : IDisposable
{
    private const int TagBytes = 16;
    private const int NonceBytes = 12;

    private readonly AesGcm _cipher = new(key, TagBytes);
    private readonly byte[] _nonce = new byte[NonceBytes];
    private readonly byte[] _length = new byte[sizeof(int)];
    private long _count;

    public byte[] Encrypt(Frame frame)
    {
        var bytes = new byte[sizeof(int) + sizeof(long) + frame.Body.Length + TagBytes];
        var text = bytes.AsSpan(sizeof(int)..^TagBytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, frame.Body.Length);
        BinaryPrimitives.WriteInt64LittleEndian(text, frame.Id);
        frame.Body.CopyTo(text[sizeof(long)..]);
        _cipher.Encrypt(NextNonce(), text, text, bytes.AsSpan(^TagBytes));
        return bytes;
    }

    /// <summary>Reads the next frame. Returns null if the stream has ended.</summary>
    /// <exception cref="InvalidDataException">The frame is too long, or wasn't encrypted with this key.</exception>
    public async Task<Frame?> ReadAsync(Stream stream, int maxBodyBytes, CancellationToken cancellationToken)
    {
        if (await stream.ReadAtLeastAsync(_length, _length.Length, throwOnEndOfStream: false, cancellationToken) < _length.Length)
        {
            return null;
        }

        var length = BinaryPrimitives.ReadUInt32LittleEndian(_length);
        var bytes = length <= maxBodyBytes ? new byte[sizeof(long) + length + TagBytes] : throw new InvalidDataException();
        await stream.ReadExactlyAsync(bytes, cancellationToken);
        return Decrypt(bytes);
    }

    public void Dispose() => _cipher.Dispose();

    private Frame Decrypt(byte[] bytes)
    {
        var text = bytes.AsSpan(..^TagBytes);
        try
        {
            _cipher.Decrypt(NextNonce(), text, bytes.AsSpan(^TagBytes), text);
        }
        catch (CryptographicException exception)
        {
            throw new InvalidDataException(exception.Message, exception);
        }

        return new(BinaryPrimitives.ReadInt64LittleEndian(text), text[sizeof(long)..].ToArray());
    }

    private byte[] NextNonce()
    {
        BinaryPrimitives.WriteInt64LittleEndian(_nonce, _count++);
        return _nonce;
    }
}
