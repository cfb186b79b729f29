using System.Net.Security;
using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines.Portable;

/// <summary>
/// Implements cross-platform TLS with <see cref="SslStream"/>. Its asynchronous operations wait only on the input queue, so they run on the
/// caller's thread.
/// </summary>
internal sealed class SslStreamEngine : ITlsEngine
{
    /// <summary>
    /// The size of the buffer that each connection holds for its pending read. A quarter of a TLS record keeps the memory use of idle
    /// connections low.
    /// </summary>
    private const int ReadBytes = 4096;

    private readonly byte[] _buffer = new byte[ReadBytes];
    private readonly QueueStream _queues;
    private readonly SslStream _stream;
    private readonly Task _handshake;
    private Task<int>? _read;
    private Memory<byte> _decrypted;
    private string? _rejection;

    public SslStreamEngine(SslStreamOptions options, TlsRole role, string serverName, ByteQueue input, ByteQueue output)
    {
        _queues = new QueueStream(input, output);
        _stream = new SslStream(_queues);
        _handshake = role.IsOutgoing()
            ? _stream.AuthenticateAsClientAsync(options.CreateClientOptions(role, serverName, reason => _rejection = reason))
            : _stream.AuthenticateAsServerAsync(options.CreateServerOptions(role, reason => _rejection = reason));
    }

    public byte[]? PeerCertificate => _stream.RemoteCertificate?.GetRawCertData();

    public bool TryHandshake() => TryComplete(_handshake);

    public int Read(Span<byte> target)
    {
        if (_decrypted.IsEmpty)
        {
            if (!TryComplete(_read ??= ReadAsync()))
            {
                return -1;
            }

            (_decrypted, _read) = (_buffer.AsMemory(0, _read.Result), null);
        }

        var count = Math.Min(target.Length, _decrypted.Length);
        _decrypted.Span[..count].CopyTo(target);
        _decrypted = _decrypted[count..];
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        // A write is delayed only by a renegotiation, which the peer could prolong. Fail instead of blocking on a synchronous write.
        if (!TryComplete(WriteAsync(bytes.ToArray())))
        {
            throw new TlsException("the peer started a renegotiation, which is not supported");
        }
    }

    public void WriteCloseNotify() => _ = ShutdownAsync();

    public void Dispose() => _stream.Dispose();

    // These async wrappers capture synchronously thrown exceptions in the returned task.
    private async Task<int> ReadAsync() => await _stream.ReadAsync(_buffer);

    private async Task WriteAsync(byte[] bytes) => await _stream.WriteAsync(bytes);

    private async Task ShutdownAsync() => await _stream.ShutdownAsync();

    private bool TryComplete(Task task)
    {
        _queues.Resume();
        return task.Exception?.InnerException is { } exception
            ? throw new TlsException(_rejection ?? TlsErrors.Explain(exception.GetBaseException().Message))
            : task.IsCompleted;
    }
}
