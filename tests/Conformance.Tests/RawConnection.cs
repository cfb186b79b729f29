using System.Globalization;
using System.Net.Sockets;
using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>
/// A minimal RESP client that sends and receives raw bytes. It has its own framing code, independent of the product's parser.
/// </summary>
internal sealed class RawConnection : IAsyncDisposable
{
    /// <summary>The reply timeout, which makes a test fail instead of hang when a server doesn't respond.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The TCP client. Nagle's algorithm is disabled so that a request isn't delayed until the previous one is acknowledged.
    /// </summary>
    private readonly TcpClient _client = new() { NoDelay = true };

    private readonly List<byte> _reply = [];
    private Stream _received = Stream.Null;

    public static async Task<RawConnection> OpenAsync(RedisEndpoint endpoint, RespVersion version)
    {
        var connection = new RawConnection();
        await connection._client.ConnectAsync(endpoint.Host, endpoint.Port);
        connection._received = new BufferedStream(connection._client.GetStream());
        if (version == RespVersion.Resp3)
        {
            await connection.ExecuteAsync("HELLO 3\r\n"u8.ToArray());
        }

        return connection;
    }

    /// <summary>Sends a step's request and returns the reply. If the reply times out, the exception message identifies the step.</summary>
    public async Task<byte[]> ExecuteAsync(Step step)
    {
        try
        {
            return await ExecuteAsync(step.Request);
        }
        catch (OperationCanceledException exception)
        {
            throw new TimeoutException($"Timed out waiting for a reply to {step.Text}", exception);
        }
    }

    /// <summary>Sends a request without reading the reply.</summary>
    public async Task SendAsync(byte[] request) => await _client.GetStream().WriteAsync(request);

    /// <summary>
    /// Sends a request and returns the raw reply. If the server closes the connection, returns the bytes received so far.
    /// </summary>
    public async Task<byte[]> ExecuteAsync(byte[] request)
    {
        using var deadline = new CancellationTokenSource(ReplyTimeout);
        await SendAsync(request);
        _reply.Clear();
        await ReadValueAsync(deadline.Token);
        return [.. _reply];
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<bool> ReadValueAsync(CancellationToken cancellationToken)
    {
        var start = _reply.Count;
        if (!await ReadLineAsync(cancellationToken))
        {
            return false;
        }

        var type = (char)_reply[start];
        var length = type is '$' or '=' or '!' or '*' or '%' or '~' or '>' or '|' ? ParseLength(start) : 0;
        switch (type)
        {
            case '$' or '=' or '!' when length >= 0:
                return await ReadBytesAsync(length + 2, cancellationToken);
            case '*' or '~' or '>':
                return await ReadValuesAsync(length, cancellationToken);
            case '%':
                return await ReadValuesAsync(2 * length, cancellationToken);
            case '|':
                // A RESP3 attribute is followed by the value that it describes.
                return await ReadValuesAsync((2 * length) + 1, cancellationToken);
            default:
                return true;
        }
    }

    private async Task<bool> ReadValuesAsync(int count, CancellationToken cancellationToken)
    {
        for (var i = 0; i < count; i++)
        {
            if (!await ReadValueAsync(cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    private int ParseLength(int start) => int.Parse(
        System.Text.Encoding.ASCII.GetString([.. _reply.Skip(start + 1).TakeWhile(character => character != '\r')]),
        CultureInfo.InvariantCulture);

    private async Task<bool> ReadLineAsync(CancellationToken cancellationToken)
    {
        while (await ReadBytesAsync(1, cancellationToken))
        {
            if (_reply[^1] == '\n')
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool> ReadBytesAsync(int count, CancellationToken cancellationToken)
    {
        var buffer = new byte[count];
        var read = await _received.ReadAtLeastAsync(buffer, count, throwOnEndOfStream: false, cancellationToken);
        _reply.AddRange(buffer.AsSpan(0, read));
        return read == count;
    }
}
