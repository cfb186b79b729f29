using System.Net.Sockets;
using RedisLib.Resp;

namespace RaftNode.Tests.Server;

/// <summary>A synchronous test connection to any Redis-compatible server.</summary>
internal sealed class TestConnection : IDisposable
{
    /// <summary>The default receive timeout. It makes a test fail instead of hang if the server doesn't reply.</summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(20);

    private readonly TcpClient _client;
    private readonly RespReader _reader = new();
    private readonly RespWriter _writer = new(RespVersion.Resp2);
    private byte[] _buffer = new byte[64 * 1024];
    private int _end;

    /// <summary>Connects to a server on the loopback address.</summary>
    /// <param name="port">The server's port.</param>
    /// <param name="timeout">
    /// The receive timeout, or <see langword="null"/> to use the default. Specify a longer timeout for slow commands.
    /// </param>
    public TestConnection(int port, TimeSpan? timeout = null) =>
        _client = new TcpClient("127.0.0.1", port) { NoDelay = true, ReceiveTimeout = (int)(timeout ?? DefaultTimeout).TotalMilliseconds };

    /// <summary>Sets a fixed size for the socket's receive buffer, so that unread replies accumulate on the server.</summary>
    public void LimitReceiveBuffer(int bytes) => _client.ReceiveBufferSize = bytes;

    /// <summary>Sends a command line and returns the reply. The line is split into arguments as in redis-cli.</summary>
    public RespValue Execute(string line) => Execute(Commands.CommandRunner.Words(line));

    public RespValue Execute(IReadOnlyList<byte[]> words)
    {
        Send(words);
        return Receive();
    }

    /// <summary>Sends the requests as one pipeline and returns their replies.</summary>
    public IReadOnlyList<RespValue> ExecuteAll(IReadOnlyList<IReadOnlyList<byte[]>> requests)
    {
        SendAll(requests);
        return [.. requests.Select(_ => Receive())];
    }

    /// <summary>Sends the requests as one pipeline without waiting for the replies.</summary>
    public void SendAll(IEnumerable<IReadOnlyList<byte[]>> requests)
    {
        _writer.Clear();
        foreach (var words in requests)
        {
            Write(words);
        }

        _client.GetStream().Write(_writer.Written.Span);
    }

    /// <summary>Sends a request without waiting for the reply. Call <see cref="Receive"/> to read the reply.</summary>
    public void Send(IReadOnlyList<byte[]> words)
    {
        _writer.Clear();
        Write(words);
        _client.GetStream().Write(_writer.Written.Span);
    }

    /// <summary>Reads the next reply.</summary>
    /// <exception cref="IOException">The connection was closed or the read timed out.</exception>
    public RespValue Receive()
    {
        while (true)
        {
            ReadOnlySpan<byte> unread = _buffer.AsSpan(0, _end);
            var isComplete = _reader.TryRead(ref unread, out var value);
            unread.CopyTo(_buffer);
            _end = unread.Length;
            if (isComplete)
            {
                return value;
            }

            if (_end == _buffer.Length)
            {
                Array.Resize(ref _buffer, _end * 2);
            }

            var count = _client.GetStream().Read(_buffer.AsSpan(_end));
            _end += count > 0 ? count : throw new IOException("The server has closed the connection.");
        }
    }

    public void Dispose() => _client.Dispose();

    private void Write(IReadOnlyList<byte[]> words)
    {
        _writer.WriteArrayHeader(words.Count);
        foreach (var word in words)
        {
            _writer.WriteBulkString(word);
        }
    }
}
