using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Operations.Deployments;

/// <summary>
/// Forwards the connections of the AppHost or the agents to one server, so that the suite sees their commands. A firewall rule redirects
/// them here. The relay listens only while the node runs, so that connections to a stopped node are still refused.
/// </summary>
internal sealed class CommandRelay : IDisposable
{
    /// <summary>The group whose connections are redirected. It has the AppHost and the agents, but not the servers.</summary>
    public const int Group = 998;

    private readonly TcpListener _listener;
    private readonly IPEndPoint _server;
    private readonly Func<IPAddress, string[], Task<bool>> _onCommand;

    /// <summary>Starts a relay.</summary>
    /// <param name="address">The address to listen on.</param>
    /// <param name="server">The server's address.</param>
    /// <param name="onCommand">Receives the caller's address and a command when its reply arrives. Returns true to drop the reply.</param>
    public CommandRelay(IPEndPoint address, IPEndPoint server, Func<IPAddress, string[], Task<bool>> onCommand)
    {
        (_server, _onCommand) = (server, onCommand);
        _listener = new(address);
        _listener.Start();
        _ = _listener.ServeAsync(ForwardAsync);
    }

    public void Dispose() => _listener.Dispose();

    private async Task ForwardAsync(Socket client)
    {
        using var requests = new Connection(client);
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var caller = ((IPEndPoint)client.RemoteEndPoint!).Address;
        await server.ConnectAsync(_server);
        var unanswered = new ConcurrentQueue<string[]>();
        await await Task.WhenAny(ForwardRequestsAsync(), ForwardRepliesAsync());

        async Task ForwardRequestsAsync()
        {
            while (true)
            {
                var command = await requests.ReadCommandAsync();
                if (!Step.IsReadOnly(command))
                {
                    unanswered.Enqueue(command);
                }

                await server.SendAsync(Encoding.Latin1.GetBytes(Connection.Encode(command)));
            }
        }

        async Task ForwardRepliesAsync()
        {
            var buffer = new byte[16 * 1024];
            while (await server.ReceiveAsync(buffer) is > 0 and var length)
            {
                while (unanswered.TryDequeue(out var command))
                {
                    if (await _onCommand(caller, command))
                    {
                        return;
                    }
                }

                await client.SendAsync(buffer.AsMemory(0, length));
            }
        }
    }
}
