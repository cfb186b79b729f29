using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Network.Protocol;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>
/// Represents one connection through the relay, with which a scenario observes its fault as a client would. It never reconnects, and it
/// supports only commands whose reply is one line.
/// </summary>
internal sealed class ProbeClient(RunningTopology topology, ClientRecorder recorder, CancellationToken token) : IAsyncDisposable
{
    /// <summary>The result of a command on a connection that was closed or refused.</summary>
    public const string Closed = "closed";

    /// <summary>The time that the relay and the server have to reply. It exceeds every delay that a scenario injects.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);
    private StreamReader? _reader;
    private int _port;

    /// <summary>Gets the reply to the first command, which authenticates if the topology has a password.</summary>
    public string Handshake { get; private set; } = Closed;

    public bool HasConnected => Handshake.StartsWith('+');

    public async Task ConnectAsync(string node)
    {
        var relay = topology.Controller.FaultRelay!;
        var options = await topology.Controller.GetConnectionOptionsAsync(node, Timeout, token).ConfigureAwait(false);
        var address = relay.Addresses is [var only] && !only.Equals(IPAddress.Any) ? only : IPAddress.Loopback;
        _socket.Bind(new IPEndPoint(address, 0));
        recorder.SetIgnored(_port = ((IPEndPoint)_socket.LocalEndPoint!).Port, isIgnored: true);
        Handshake = await TryAsync(async cancellationToken =>
        {
            await _socket.ConnectAsync(address, options.Endpoint.Port, cancellationToken).ConfigureAwait(false);
            Stream stream = new NetworkStream(_socket);
            _reader = new(relay.Tls is { } tls ? await tls.ConnectAsync(stream, cancellationToken).ConfigureAwait(false) : stream);
            return await SendAsync(options.Password is { Length: > 0 } password ? ["AUTH", password] : ["PING"]).ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    /// <summary>Sends a command, and returns its reply with the type prefix, such as <c>+PONG</c>.</summary>
    public Task<string> SendAsync(params string[] words) => _reader is not { } reader ? Task.FromResult(Closed) : TryAsync(async timeout =>
    {
        await reader.BaseStream.WriteAsync(RespRequests.Encode(words), timeout).ConfigureAwait(false);
        return await reader.ReadLineAsync(timeout).ConfigureAwait(false) ?? Closed;
    });

    /// <summary>Determines whether the connection worked at first, and has been closed since.</summary>
    public async Task<bool> WasClosedAsync() => HasConnected && await SendAsync("PING").ConfigureAwait(false) == Closed;

    public ValueTask DisposeAsync()
    {
        recorder.SetIgnored(_port, isIgnored: false);
        _socket.Dispose();
        _reader?.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<string> TryAsync(Func<CancellationToken, Task<string>> action)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(token);
        timeout.CancelAfter(Timeout);
        try
        {
            return await action(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
        {
            token.ThrowIfCancellationRequested();
            return timeout.IsCancellationRequested ? "timeout" : Closed;
        }
    }
}
