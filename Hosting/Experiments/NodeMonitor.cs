using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using RedisLib.Connections;
using RedisTopologies.Hosting.Network.Protocol;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning.Encryption;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Records the output of <c>MONITOR</c> on one node.</summary>
/// <remarks>It uses its own socket, because a <see cref="NodeConnection"/> accepts only replies and push messages.</remarks>
internal sealed class NodeMonitor : IDisposable
{
    /// <summary>The maximum length of a recording, in characters. A longer one is discarded.</summary>
    private const int MaxLength = 16 * 1024 * 1024;

    private const string Success = "+OK";

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private Stream _stream = Stream.Null;
    private Task<List<string>?> _recording = Task.FromResult<List<string>?>(null);

    /// <summary>Starts to record. If the node is down or denies the command, <see cref="StopAsync"/> returns null.</summary>
    /// <param name="options">The address, password and timeout.</param>
    /// <param name="certificate">The node's certificate, or null if it doesn't use TLS.</param>
    /// <param name="cancellationToken">A token to cancel the connection attempt.</param>
    public async Task StartAsync(NodeConnectionOptions options, KeyPair? certificate, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(options.ConnectTimeout);
        try
        {
            var endpoint = options.ConnectTo ?? options.Endpoint;
            await _socket.ConnectAsync(endpoint.Host, endpoint.Port, timeout.Token).ConfigureAwait(false);
            _stream = new NetworkStream(_socket);
            if (certificate is not null)
            {
                using var tls = new TlsTerminator(certificate);
                _stream = await tls.ConnectAsync(_stream, timeout.Token).ConfigureAwait(false);
            }

            var reader = new StreamReader(_stream, Encoding.Latin1);
            string[][] commands = options.Password is { } password ? [["AUTH", password], ["MONITOR"]] : [["MONITOR"]];
            foreach (var command in commands)
            {
                await _stream.WriteAsync(RespRequests.Encode(command), timeout.Token).ConfigureAwait(false);
                if (await reader.ReadLineAsync(timeout.Token).ConfigureAwait(false) != Success)
                {
                    return;
                }
            }

            _recording = RecordAsync(reader);
        }
        catch (Exception failure) when (IsConnectionFailure(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns a line for each command that the node has run, or null if the recording is incomplete.</summary>
    public async Task<IReadOnlyList<string>?> StopAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            // The reply follows the output for all earlier commands.
            await _stream.WriteAsync(RespRequests.Encode(["QUIT"]), cancellationToken).ConfigureAwait(false);
            return await _recording.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsConnectionFailure(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
    }

    private static bool IsConnectionFailure(Exception failure) => failure
        is SocketException or IOException or AuthenticationException or ObjectDisposedException or TimeoutException
        or OperationCanceledException;

    private async Task<List<string>?> RecordAsync(StreamReader reader)
    {
        try
        {
            List<string> lines = [];
            for (long length = 0; length < MaxLength && await reader.ReadLineAsync().ConfigureAwait(false) is { } line;)
            {
                if (line == Success)
                {
                    return lines;
                }

                lines.Add(line);
                length += line.Length;
            }
        }
        catch (Exception failure) when (IsConnectionFailure(failure))
        {
            // The recording is incomplete.
        }

        // Disconnect, so that the node doesn't buffer output that is never read.
        _socket.Dispose();
        return null;
    }
}
