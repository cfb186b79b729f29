using System.Net;
using System.Net.Sockets;
using RedisLib;

namespace TestServers;

/// <summary>
/// A TCP proxy with a changeable target, which simulates a load balancer or Kubernetes service. Existing connections stay with their
/// original target.
/// </summary>
public sealed class Forwarder : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _serving;

    /// <summary>Starts listening on a free loopback port.</summary>
    public Forwarder(RedisEndpoint target)
    {
        Target = target;
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>Gets the endpoint that the proxy listens on.</summary>
    public RedisEndpoint Endpoint => new("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);

    /// <summary>Gets or sets the server that new connections are forwarded to.</summary>
    public RedisEndpoint Target { get; set; }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving;
        _listener.Stop();
        _stopping.Dispose();
    }

    private async Task ServeAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ForwardAsync(TcpClient client)
    {
        using var server = new TcpClient();
        using (client)
        {
            try
            {
                await server.ConnectAsync(Target.Host, Target.Port, _stopping.Token);
                await Task.WhenAny(
                    client.GetStream().CopyToAsync(server.GetStream(), _stopping.Token),
                    server.GetStream().CopyToAsync(client.GetStream(), _stopping.Token));
            }
            catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
            {
                // One side closed the connection, or the test has finished.
            }
        }
    }
}
