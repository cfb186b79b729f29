using System.Net.Sockets;
using System.Text;
using RaftNode.Tests.Commands;
using RedisLib.Resp;

namespace RaftNode.Tests.Server;

/// <summary>A test connection that returns the raw bytes of replies as a Latin-1 string.</summary>
internal sealed class ByteConnection(int port) : IDisposable
{
    /// <summary>The receive timeout, in milliseconds. It is far longer than any reply should take.</summary>
    private const int TimeoutMilliseconds = 20_000;

    private readonly TcpClient _client = new("127.0.0.1", port) { NoDelay = true, ReceiveTimeout = TimeoutMilliseconds };
    private readonly RespSplitter _splitter = new();

    /// <summary>
    /// Sends the command lines as one pipeline and returns the raw replies, one per line. Each line is split into arguments as in
    /// redis-cli.
    /// </summary>
    public string Execute(params string[] lines) => Execute(lines, lines.Length);

    /// <summary>Sends the command lines as one pipeline and returns the raw bytes of the specified number of replies.</summary>
    public string Execute(string[] lines, int replies)
    {
        var writer = new RespWriter();
        foreach (var words in lines.Select(CommandRunner.Words))
        {
            writer.WriteArrayHeader(words.Count);
            foreach (var word in words)
            {
                writer.WriteBulkString(word);
            }
        }

        _client.GetStream().Write(writer.Written.Span);
        var received = new StringBuilder();
        var buffer = new byte[64 * 1024];
        for (var left = replies; left > 0;)
        {
            var count = _client.GetStream().Read(buffer);
            ReadOnlySpan<byte> unread = buffer.AsSpan(
                0, count > 0 ? count : throw new IOException("The server has closed the connection."));
            received.Append(Encoding.Latin1.GetString(unread));
            while (_splitter.TryEnd(ref unread))
            {
                left--;
            }
        }

        return received.ToString();
    }

    public void Dispose() => _client.Dispose();
}
