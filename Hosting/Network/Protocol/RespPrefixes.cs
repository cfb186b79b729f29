using System.Buffers;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Network.Protocol;

/// <summary>
/// Splits one direction of a connection into RESP values, and passes on the first bytes of each. Large values aren't kept.
/// </summary>
/// <param name="maxBytes">The number of bytes that are kept of a value that spans several chunks.</param>
/// <param name="onValue">Receives the first bytes of a value after its last byte has arrived.</param>
internal sealed class RespPrefixes(int maxBytes, Action<ReadOnlySpan<byte>> onValue)
{
    private readonly RespSplitter _splitter = new();
    private byte[]? _partial;
    private int _length;

    /// <summary>Reads the next bytes of the stream.</summary>
    /// <exception cref="RespProtocolException">The data isn't valid RESP.</exception>
    public void Read(ReadOnlySpan<byte> chunk)
    {
        while (!chunk.IsEmpty)
        {
            var start = chunk;
            var isComplete = _splitter.TryEnd(ref chunk);
            var bytes = start[..^chunk.Length];
            if (isComplete && _partial is null)
            {
                onValue(bytes);
                continue;
            }

            _partial ??= ArrayPool<byte>.Shared.Rent(maxBytes);
            var count = Math.Min(bytes.Length, maxBytes - _length);
            bytes[..count].CopyTo(_partial.AsSpan(_length));
            _length += count;
            if (isComplete)
            {
                onValue(_partial.AsSpan(0, _length));
                ArrayPool<byte>.Shared.Return(_partial);
                (_partial, _length) = (null, 0);
            }
        }
    }
}
