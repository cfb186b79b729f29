using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Operations.Support;

/// <summary>An error reply.</summary>
internal sealed record Error(string Message);

/// <summary>A RESP2 connection. A value is a string, a long, an array, an <see cref="Error"/> or null.</summary>
internal sealed class Connection(Socket socket) : IDisposable
{
    public const string Password = "secret";

    /// <summary>The time allowed for connecting. The address of a stopped container doesn't reject connections.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(500);

    // Latin-1 maps each byte to one character, so lengths are the same in both.
    private readonly StreamReader _reader = new(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1, false);

    public static bool IsFailure(Exception exception) =>
        exception is IOException or SocketException or OperationCanceledException or ObjectDisposedException;

    /// <summary>Connects and authenticates, or returns null if that fails.</summary>
    public static async Task<Connection?> OpenAsync(IPEndPoint? address)
    {
        if (address is null)
        {
            return null;
        }

        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            using var timeout = new CancellationTokenSource(ConnectTimeout);
            await socket.ConnectAsync(address, timeout.Token);
            var connection = new Connection(socket);
            if (await connection.SendAsync([["AUTH", Password]], ConnectTimeout) is ["OK"])
            {
                return connection;
            }
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            // The node is down.
        }

        socket.Dispose();
        return null;
    }

    /// <summary>Sends a pipeline, and returns its replies, or null if the connection fails or the timeout expires.</summary>
    public async Task<object?[]?> SendAsync(IReadOnlyCollection<string[]> commands, TimeSpan timeout)
    {
        try
        {
            using var limit = new CancellationTokenSource(timeout);
            await WriteAsync(string.Concat(commands.Select(Encode)), limit.Token);
            return await ReadArrayAsync(commands.Count, limit.Token);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            return null;
        }
    }

    public static string Encode(string[] command) =>
        $"*{command.Length}\r\n{string.Concat(command.Select(word => $"${word.Length}\r\n{word}\r\n"))}";

    public async Task WriteAsync(string text, CancellationToken cancellationToken = default) =>
        await _reader.BaseStream.WriteAsync(Encoding.Latin1.GetBytes(text), cancellationToken);

    public async Task<string[]> ReadCommandAsync() =>
        await ReadAsync(CancellationToken.None) is object[] words ? [.. words.Cast<string>()] : throw new IOException("Not a command.");

    public void Dispose() => _reader.Dispose();

    private async Task<object?> ReadAsync(CancellationToken cancellationToken)
    {
        var line = await _reader.ReadLineAsync(cancellationToken);
        switch (line)
        {
            case null or "":
                throw new EndOfStreamException();
            case "$-1" or "*-1":
                return null;
            case ['$', .. var length]:
                var text = new char[int.Parse(length) + 2];
                return await _reader.ReadBlockAsync(text, cancellationToken) == text.Length
                    ? new string(text, 0, text.Length - 2)
                    : throw new EndOfStreamException();
            case ['*', .. var count]:
                return await ReadArrayAsync(int.Parse(count), cancellationToken);
            default:
                return line[0] switch { '-' => new Error(line[1..]), ':' => long.Parse(line[1..]), _ => line[1..] };
        }
    }

    private async Task<object?[]> ReadArrayAsync(int count, CancellationToken cancellationToken)
    {
        var values = new object?[count];
        for (var index = 0; index < count; index++)
        {
            values[index] = await ReadAsync(cancellationToken);
        }

        return values;
    }
}
