using System.Net;
using System.Net.Sockets;

namespace Operations.Deployments.Local;

/// <summary>
/// Forwards the AppHost's connections to one node, so that the suite sees its commands. A firewall rule redirects them here. The relay
/// listens only while the node runs, so that connections to a stopped node are still refused.
/// </summary>
internal sealed class CommandRelay : IDisposable
{
    public const int FirstNodePort = 26_000;

    /// <summary>The ID of the group that the AppHost runs as.</summary>
    public const int AppHostGroup = 998;

    /// <summary>The number of ports that are reserved for nodes. The relays use the same number of ports after them.</summary>
    private const int NodePorts = 32;

    private readonly TcpListener _listener;
    private readonly int _port;
    private readonly Func<string[], Task<bool>> _onCommand;

    /// <summary>Starts a relay.</summary>
    /// <param name="port">The node's port.</param>
    /// <param name="onCommand">Runs when the reply to an administrative command arrives, and returns true to drop it.</param>
    public CommandRelay(int port, Func<string[], Task<bool>> onCommand)
    {
        (_port, _onCommand) = (port, onCommand);
        _listener = new(IPAddress.Loopback, port + NodePorts);
        _listener.Start();
        _ = _listener.ServeAsync(ForwardAsync);
    }

    /// <summary>Replaces all firewall rules with the redirections, or with nothing.</summary>
    public static Task RedirectAsync(bool isEnabled)
    {
        var rules = Enumerable.Range(FirstNodePort, isEnabled ? NodePorts : 0).Select(port =>
            $"-A OUTPUT -p tcp --dport {port} -m owner --gid-owner {AppHostGroup} -j REDIRECT --to-ports {port + NodePorts}\n");
        return Processes.RunAsync("sh", "-c", $"echo '*filter\nCOMMIT\n*nat\n{string.Concat(rules)}COMMIT' | iptables-restore");
    }

    public void Dispose() => _listener.Dispose();

    private async Task ForwardAsync(Socket client)
    {
        using var requests = new Connection(client);
        using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await server.ConnectAsync(IPAddress.Loopback, _port);
        string[]? unanswered = null;
        await await Task.WhenAny(ForwardRequestsAsync(), ForwardRepliesAsync());

        async Task ForwardRequestsAsync()
        {
            while (true)
            {
                var command = await requests.ReadCommandAsync();
                if (Step.FromCommand(Step.AppHost, null, command) is not null)
                {
                    Volatile.Write(ref unanswered, command);
                }

                await server.SendAsync(System.Text.Encoding.Latin1.GetBytes(Connection.Encode(command)));
            }
        }

        async Task ForwardRepliesAsync()
        {
            var buffer = new byte[16 * 1024];
            while (await server.ReceiveAsync(buffer) is > 0 and var length
                && (Interlocked.Exchange(ref unanswered, null) is not { } command || !await _onCommand(command)))
            {
                await client.SendAsync(buffer.AsMemory(0, length));
            }
        }
    }
}
