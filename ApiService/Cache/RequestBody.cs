namespace ApiService.Cache;

/// <summary>Reads an entire request body into one contiguous buffer. The memory reservation is released on disposal.</summary>
internal sealed class RequestBody(BodyMemoryBudget memory) : IDisposable
{
    /// <summary>
    /// The maximum initial buffer size, in bytes. For larger bodies the buffer grows as data arrives, because the <c>Content-Length</c>
    /// header can't be trusted.
    /// </summary>
    private const int MaxInitialBytes = 1024 * 1024;

    /// <summary>The initial buffer size, in bytes, for a request without a <c>Content-Length</c> header.</summary>
    private const int DefaultInitialBytes = 4096;

    private byte[] _buffer = [];
    private int _reserved;

    /// <summary>Reads the request body, or returns <see langword="null"/> if it is longer than <paramref name="maxBytes"/>.</summary>
    /// <exception cref="Problems.BusyException">The memory budget for request bodies is exhausted.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(HttpRequest request, int maxBytes, CancellationToken cancellationToken)
    {
        var declared = request.ContentLength ?? DefaultInitialBytes;
        if (declared > maxBytes)
        {
            return null;
        }

        var text = BodyEncoding.GetUtf8Stream(request);

        // Allocate one extra byte so that the final read, which detects the end of the stream, doesn't force the buffer to grow.
        Grow((int)Math.Min(declared + 1, MaxInitialBytes));
        var length = 0;
        while (true)
        {
            var read = await ReadAsync(text, _buffer.AsMemory(length), cancellationToken);
            length += read;
            if (read == 0)
            {
                return _buffer.AsMemory(0, length);
            }

            if (length > maxBytes)
            {
                return null;
            }

            if (length == _buffer.Length)
            {
                Grow(NextLength((int)declared + 1, maxBytes + 1));
            }
        }
    }

    private static async ValueTask<int> ReadAsync(Stream text, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await text.ReadAsync(buffer, cancellationToken);
        }
        catch (System.Text.DecoderFallbackException exception)
        {
            throw new BadHttpRequestException(
                "The body contains bytes that are invalid in the charset specified by the Content-Type header.", exception);
        }
    }

    public void Dispose()
    {
        memory.Release(_reserved);
        _reserved = 0;
        _buffer = [];
    }

    /// <summary>
    /// Returns the next buffer size. The size doubles, but is capped by the limit and by the declared content length, unless the body has
    /// already exceeded that length.
    /// </summary>
    private int NextLength(int declared, int allowed)
    {
        var wanted = Math.Min(2L * _buffer.Length, declared > _buffer.Length ? declared : allowed);
        return (int)Math.Min(wanted, allowed);
    }

    private void Grow(int length)
    {
        // Record the reservation before allocating, so that it is still released if the allocation fails.
        memory.Reserve(length);
        _reserved += length;
        var grown = GC.AllocateUninitializedArray<byte>(length);
        _buffer.CopyTo(grown, 0);
        memory.Release(_buffer.Length);
        _reserved -= _buffer.Length;
        _buffer = grown;
    }
}
