using System.Net.Sockets;
using System.Text;
using RedisLib;

namespace RaftNode.Tests.Server;

/// <summary>A telnet-style test client that sends inline commands and reads replies line by line.</summary>
internal sealed class TextClient : IAsyncDisposable
{
    private const int ReadBytes = 32 * 1024;

    private static readonly TimeSpan IoTimeout = TimeSpan.FromSeconds(20);

    private readonly Socket _socket;
    private readonly StreamReader _reader;

    private TextClient(Socket socket)
    {
        _socket = socket;
        _reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1, bufferSize: ReadBytes);
    }

    public static Task<TextClient> ConnectAsync(RedisEndpoint endpoint) =>
        ConnectAsync(new Socket(SocketType.Stream, ProtocolType.Tcp), socket => socket.ConnectAsync(endpoint.Host, endpoint.Port));

    public static Task<TextClient> ConnectAsync(string path) => ConnectAsync(
        new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
        socket => socket.ConnectAsync(new UnixDomainSocketEndPoint(path)));

    public async Task SendAsync(string text)
    {
        using var deadline = new CancellationTokenSource(IoTimeout);
        var left = (ReadOnlyMemory<byte>)Encoding.Latin1.GetBytes(text);
        while (left.Length > 0)
        {
            left = left[await _socket.SendAsync(left, deadline.Token)..];
        }
    }

    /// <summary>Sends a command and returns the first line of the reply.</summary>
    public async Task<string?> ExecuteAsync(string command)
    {
        await SendAsync(command + "\r\n");
        return await ReadLineAsync();
    }

    /// <summary>Reads the next line, or returns <see langword="null"/> if the server has closed the connection.</summary>
    public async Task<string?> ReadLineAsync()
    {
        using var deadline = new CancellationTokenSource(IoTimeout);
        try
        {
            return await _reader.ReadLineAsync(deadline.Token);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Reads all lines until the server closes the connection.</summary>
    public async Task<List<string>> ReadAllLinesAsync()
    {
        var lines = new List<string>();
        while (await ReadLineAsync() is { } line)
        {
            lines.Add(line);
        }

        return lines;
    }

    /// <summary>Sends a command and returns the content of its bulk string or verbatim string reply.</summary>
    public async Task<string> GetTextAsync(string command)
    {
        var header = await ExecuteAsync(command);
        using var deadline = new CancellationTokenSource(IoTimeout);
        var text = new char[int.Parse(header![1..]) + 2];
        await _reader.ReadBlockAsync(text, deadline.Token);
        return new string(text, 0, text.Length - 2);
    }

    public ValueTask DisposeAsync()
    {
        _reader.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task<TextClient> ConnectAsync(Socket socket, Func<Socket, Task> connect)
    {
        await connect(socket);
        return new TextClient(socket);
    }
}
