using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RedisLib;

namespace TestServers;

/// <summary>A TCP proxy on a free loopback port, with hooks that let a test intercept or break its connections.</summary>
public sealed class TcpProxy : IAsyncDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _cut = new();
    private readonly ConcurrentDictionary<Socket, Socket> _serversByClient = new();
    private readonly Task _serving;
    private Trigger? _trigger;

    /// <summary>Starts listening.</summary>
    public TcpProxy(RedisEndpoint target)
    {
        Target = target;
        _listener.Start();
        Endpoint = new RedisEndpoint("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);
        _serving = ServeAsync(_cut.Token);
    }

    /// <summary>Gets the endpoint that the proxy listens on.</summary>
    public RedisEndpoint Endpoint { get; }

    /// <summary>Gets or sets the server that new connections are forwarded to. Existing connections keep their server.</summary>
    public RedisEndpoint Target { get; set; }

    /// <summary>Gets a function that reads the start of each connection. It returns the bytes to forward, or null to close it.</summary>
    public Func<Stream, CancellationToken, Task<byte[]?>> Admit { get; init; } = static (_, _) => Task.FromResult<byte[]?>([]);

    /// <summary>Gets a function that rewrites the server's replies, which are passed as Latin-1 text.</summary>
    public Func<string, string> EditReply { get; init; } = static bytes => bytes;

    /// <summary>
    /// Runs an action once, either just before the server receives the next request that contains the specified text, or just after the
    /// server replies to it.
    /// </summary>
    public void Arm(string request, bool afterReply, Func<Task> action) => _trigger = new Trigger(request, afterReply, action);

    /// <summary>Resets all open connections. The proxy still accepts new ones.</summary>
    public void ResetAll()
    {
        foreach (var (client, server) in _serversByClient)
        {
            // A timeout of zero sends RST instead of FIN.
            client.Close(timeout: 0);
            server.Close(timeout: 0);
        }
    }

    /// <summary>Closes all connections and stops listening.</summary>
    public Task CutAsync() => _cut.CancelAsync();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CutAsync();
        await _serving;
        _listener.Dispose();
        _cut.Dispose();
    }

    private async Task ServeAsync(CancellationToken cut)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptSocketAsync(cut), cut));
            }
        }
        catch (OperationCanceledException)
        {
            _listener.Stop();

            // A connection fails when either side closes it, or when the proxy resets or cuts it.
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken cut)
    {
        using Socket client = accepted, server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await using var incoming = new NetworkStream(client);
        if (await Admit(incoming, cut) is not { } start)
        {
            return;
        }

        await server.ConnectAsync(Target.Host, Target.Port, cut);
        await server.SendAsync(start, cut);
        Func<Task>? pending = null;
        _serversByClient[client] = server;
        await Task.WhenAny(CopyAsync(client, server, OnRequestAsync, cut), CopyAsync(server, client, OnReplyAsync, cut));
        _serversByClient.TryRemove(client, out _);

        async Task<string?> OnRequestAsync(string bytes)
        {
            if (_trigger is { } trigger && bytes.Contains(trigger.Request, StringComparison.Ordinal))
            {
                _trigger = null;
                pending = trigger.AfterReply ? trigger.Action : null;
                await (trigger.AfterReply ? Task.CompletedTask : trigger.Action());
            }

            return bytes;
        }

        async Task<string?> OnReplyAsync(string bytes)
        {
            var action = Interlocked.Exchange(ref pending, null);
            await (action?.Invoke() ?? Task.CompletedTask);

            // Drop the reply if the action killed the server.
            return action is not null && server.Poll(0, SelectMode.SelectRead) ? null : EditReply(bytes);
        }
    }

    /// <summary>Copies bytes until the source closes or <paramref name="intercept"/> returns null.</summary>
    private static async Task CopyAsync(Socket from, Socket to, Func<string, Task<string?>> intercept, CancellationToken cut)
    {
        var buffer = new byte[BufferBytes];
        while (await from.ReceiveAsync(buffer, cut) is > 0 and var count
            && await intercept(Encoding.Latin1.GetString(buffer, 0, count)) is { } bytes)
        {
            await to.SendAsync(Encoding.Latin1.GetBytes(bytes), cut);
        }
    }

    private sealed record Trigger(string Request, bool AfterReply, Func<Task> Action);
}
