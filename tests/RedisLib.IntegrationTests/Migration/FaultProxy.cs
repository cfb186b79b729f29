using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>
/// A TCP proxy that runs an action once, either just before the server receives a matching request or just after the server replies to it.
/// </summary>
internal sealed class FaultProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _cut = new();
    private readonly RedisEndpoint _server;
    private readonly Task _serving;
    private Trigger? _trigger;

    public FaultProxy(RedisEndpoint server)
    {
        _server = server;
        _listener.Start();
        Endpoint = new RedisEndpoint("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);
        _serving = ServeAsync();
    }

    public RedisEndpoint Endpoint { get; }

    /// <summary>Gets a function that rewrites the server's replies, which are passed as Latin-1 text.</summary>
    public Func<string, string> EditReply { get; init; } = static bytes => bytes;

    /// <summary>Sets the action to run for the next request that contains the specified text.</summary>
    public void Arm(string request, bool afterReply, Func<Task> action) => _trigger = new Trigger(request, afterReply, action);

    /// <summary>Closes all connections and stops forwarding traffic.</summary>
    public Task CutAsync() => _cut.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await CutAsync();
        await _serving;
        _listener.Dispose();
        _cut.Dispose();
    }

    private async Task ServeAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptSocketAsync(_cut.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            _listener.Stop();
            await Task.WhenAll(connections);
        }
    }

    private async Task ForwardAsync(Socket accepted)
    {
        using var client = accepted;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Func<Task>? pending = null;
        await server.ConnectAsync(_server.Host, _server.Port, _cut.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAny(CopyAsync(client, server, OnRequestAsync), CopyAsync(server, client, OnReplyAsync, EditReply));

        async Task<bool> OnRequestAsync(string bytes)
        {
            if (_trigger is { } trigger && bytes.Contains(trigger.Request, StringComparison.Ordinal))
            {
                _trigger = null;
                pending = trigger.AfterReply ? trigger.Action : null;
                await (trigger.AfterReply ? Task.CompletedTask : trigger.Action());
            }

            return true;
        }

        // Drop the reply if the action killed the server.
        async Task<bool> OnReplyAsync(string bytes)
        {
            if (Interlocked.Exchange(ref pending, null) is not { } action)
            {
                return true;
            }

            await action();
            return !server.Poll(0, SelectMode.SelectRead);
        }
    }

    private async Task CopyAsync(Socket from, Socket to, Func<string, Task<bool>> shouldForward, Func<string, string>? edit = null)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReceiveAsync(buffer, _cut.Token) is > 0 and var count
            && Encoding.Latin1.GetString(buffer, 0, count) is var bytes && await shouldForward(bytes))
        {
            await to.SendAsync(Encoding.Latin1.GetBytes(edit?.Invoke(bytes) ?? bytes), _cut.Token);
        }
    }

    private sealed record Trigger(string Request, bool AfterReply, Func<Task> Action);
}
