namespace RedisLib.Connections.Tls;

/// <summary>
/// Adapts a non-blocking socket to the stream that <see cref="System.Net.Security.SslStream"/> requires. Writes never block: data that
/// can't be sent immediately is buffered until <see cref="TryFlush"/> is called.
/// </summary>
internal sealed class SocketStream(NodeSocket socket) : Stream
{
    private readonly Lock _lock = new();
    private readonly List<byte> _unsent = [];

    /// <summary>
    /// Gets or sets the deadline and cancellation token for reads during the handshake. When the value is null, reads wait indefinitely.
    /// </summary>
    public (Deadline Deadline, CancellationToken Token)? Limit { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(Span<byte> buffer)
    {
        if (Limit is not { } limit)
        {
            return socket.ReceiveRaw(buffer);
        }

        while (!TryFlush())
        {
            socket.WaitUntilWritable();
            limit.Token.ThrowIfCancellationRequested();
            if (limit.Deadline.HasPassed)
            {
                throw new TimeoutException();
            }
        }

        return socket.ReceiveRaw(buffer, limit.Deadline, limit.Token);
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_lock)
        {
            if (_unsent.Count == 0)
            {
                buffer = buffer[socket.SendRaw(buffer)..];
            }

            _unsent.AddRange(buffer);
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <summary>Sends as much buffered data as possible without blocking.</summary>
    /// <returns><see langword="true"/> if no buffered data remains.</returns>
    public bool TryFlush()
    {
        lock (_lock)
        {
            if (_unsent.Count > 0)
            {
                var unsent = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_unsent);
                _unsent.RemoveRange(0, socket.SendRaw(unsent));
            }

            return _unsent.Count == 0;
        }
    }

    public override void Flush()
    {
        // Do nothing, because flushing could block. TryFlush sends the buffered data when the socket is writable.
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
