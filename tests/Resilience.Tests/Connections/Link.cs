using System.Net;
using System.Net.Sockets;
using RedisLib;

namespace Resilience.Tests.Connections;

/// <summary>A loopback proxy that can drop, delay, or close its connections.</summary>
internal sealed class Link : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private TaskCompletionSource _reset = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _accepted, _silentThrough;

    public Link(RedisEndpoint target)
    {
        Target = target;
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = ForwardAsync(await _listener.AcceptSocketAsync(), Interlocked.Increment(ref _accepted), _reset.Task);
            }
        });
    }

    public string Address { get; }

    public RedisEndpoint Target { get; set; }

    public int Accepted => _accepted;

    public bool Rejects { get; set; }

    public TimeSpan HandshakeDelay { get; set; }

    /// <summary>Gets or sets the delay of each reply.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>Gets or sets the transfer rate of replies.</summary>
    public double BytesPerSecond { get; set; } = double.MaxValue;

    /// <summary>Drops replies. Requests still arrive, so a repeated write would be visible.</summary>
    public void Silence(bool newConnections = false) => _silentThrough = newConnections ? int.MaxValue : _accepted;

    public void Reset() => Interlocked.Exchange(ref _reset, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    public void Dispose()
    {
        _listener.Dispose();
        Reset();
    }

    private async Task ForwardAsync(Socket accepted, int number, Task reset)
    {
        using Socket client = accepted, server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (!Rejects)
        {
            client.NoDelay = true;
            await Task.Delay(HandshakeDelay);
            await server.ConnectAsync(Target.Host, Target.Port);
            await Task.WhenAny(CopyAsync(client, server), CopyAsync(server, client), reset);
        }

        async Task CopyAsync(Socket from, Socket to)
        {
            var buffer = new byte[256 * 1024];
            while (await from.ReceiveAsync(buffer.AsMemory()) is > 0 and var count)
            {
                if (from == client || number > _silentThrough)
                {
                    await Task.Delay(TimeSpan.FromSeconds(count / BytesPerSecond) + (from == server ? Latency : TimeSpan.Zero));
                    await to.SendAsync(buffer.AsMemory(0, count));
                }
            }
        }
    }
}
