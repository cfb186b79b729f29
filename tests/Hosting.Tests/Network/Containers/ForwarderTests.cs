using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using RedisLib;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Planning;
using TestServers;
using Forwarder = RedisTopologies.Hosting.Network.Containers.Forwarder;

namespace Hosting.Tests.Network.Containers;

/// <summary>Runs the forwarder as a process. If FORWARDER_EMULATOR is set, that program runs the Arm64 executable instead.</summary>
public sealed class ForwarderTests : IDisposable
{
    private static readonly IPAddress Front = IPAddress.Parse("127.0.0.2");
    private static readonly string? Emulator = Environment.GetEnvironmentVariable("FORWARDER_EMULATOR");

    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(60));
    private readonly int _port = FreePorts.Next();
    private readonly List<Process> _processes = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_executables_were_built_from_the_current_source(bool isArm)
    {
        var source = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "forwarder.c"));
        var hash = Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(source)));

        Assert.True(
            File.ReadAllBytes(Forwarder.Extract(isArm)).AsSpan().IndexOf(hash) >= 0, "Run Hosting/Network/Containers/Native/build.sh.");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Concurrent_callers_get_all_their_data_back_after_closing_their_sending_side(bool usesTunnel)
    {
        using var server = StartEchoServer();
        var address = usesTunnel ? new TunnelAddress(FreePorts.Next()) : null;
        using var tunnel = address is null ? null : OpenTunnel(address);
        await StartAsync(new([new(Front, _port, usesTunnel ? null : "127.0.0.1")], address));

        await Task.WhenAll(Enumerable.Range(0, 20).Select(seed => AssertEchoesAsync(seed, bytes: seed == 0 ? 32_000_000 : seed * 10_000)));
    }

    [Fact]
    public async Task A_connection_is_reset_while_its_destination_is_down()
    {
        await StartAsync(new([new(Front, _port, "127.0.0.1")]));
        using (var caller = new TcpClient(AddressFamily.InterNetwork))
        {
            var failure = await Record.ExceptionAsync(async () =>
            {
                await caller.ConnectAsync(Front, _port, _timeout.Token);
                await caller.Client.ReceiveAsync(new byte[1], _timeout.Token);
            });
            Assert.Equal(SocketError.ConnectionReset, Assert.IsType<SocketException>(failure).SocketErrorCode);
        }

        using var server = StartEchoServer();
        await AssertEchoesAsync(seed: 1, bytes: 100);
    }

    [Fact]
    public async Task A_tunnel_connection_with_another_token_receives_nothing()
    {
        using var server = StartEchoServer();
        var address = new TunnelAddress(FreePorts.Next());
        await StartAsync(new([new(Front, _port, Host: null)], address), probedPort: address.Port);
        using var other = new TcpClient(AddressFamily.InterNetwork);
        await other.ConnectAsync(IPAddress.Loopback, address.Port, _timeout.Token);
        await other.Client.SendAsync(Encoding.ASCII.GetBytes(new TunnelAddress(address.Port).Token), _timeout.Token);
        using var tunnel = OpenTunnel(address);

        await AssertEchoesAsync(seed: 1, bytes: 100);

        Assert.Equal(0, await other.Client.ReceiveAsync(new byte[1], _timeout.Token));
    }

    [Fact]
    public async Task A_second_start_succeeds_but_a_port_that_another_program_uses_is_reported()
    {
        var routes = new ForwarderRoutes([new(Front, _port, "127.0.0.1")]);
        await StartAsync(routes);

        var again = Run("forwarder.conf");
        await File.WriteAllTextAsync(Path.Combine(_directory.Path, "other.conf"), routes.ToText());
        var other = Run("other.conf");

        await Task.WhenAll(again.WaitForExitAsync(_timeout.Token), other.WaitForExitAsync(_timeout.Token));
        Assert.Equal((0, 1), (again.ExitCode, other.ExitCode));
        Assert.Contains($"can't listen on port {_port}", await other.StandardError.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_lasts_until_no_forwarder_is_running()
    {
        await StartAsync(new ForwarderRoutes([new(Front, _port, "127.0.0.1")]));
        var waiting = Run("forwarder.conf", "--wait");

        // The kernel marks a process that is blocked on a lock with an arrow.
        await Eventually.Is(() => File.ReadLines("/proc/locks")
            .Any(line => line.Contains("->", StringComparison.Ordinal) && line.Contains($" {waiting.Id} ", StringComparison.Ordinal)));
        _processes[0].Kill();
        await waiting.WaitForExitAsync(_timeout.Token);
        var late = Run("forwarder.conf", "--wait");
        await late.WaitForExitAsync(_timeout.Token);

        Assert.Equal((0, 0), (waiting.ExitCode, late.ExitCode));
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.Dispose();
        }

        _timeout.Cancel();
        _timeout.Dispose();
        _directory.Dispose();
    }

    private async Task StartAsync(ForwarderRoutes routes, int? probedPort = null)
    {
        await File.WriteAllTextAsync(Path.Combine(_directory.Path, "forwarder.conf"), routes.ToText());
        Run("forwarder.conf", "--foreground");
        await Eventually.Is(async () =>
        {
            using var probe = new TcpClient(AddressFamily.InterNetwork);
            return await Record.ExceptionAsync(() => probe.ConnectAsync(Front, probedPort ?? _port))
                is not SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        });
    }

    private Process Run(params string[] arguments)
    {
        // Let the shell copy the executable. If this process wrote it, a concurrent fork could keep it open and cause ETXTBSY.
        var executable = Path.Combine(_directory.Path, $"forwarder-{_processes.Count}");
        var source = Forwarder.Extract(Emulator is not null || RuntimeInformation.OSArchitecture == Architecture.Arm64);
        var script = $"install \"$1\" \"$0\" && shift && exec {Emulator} \"$0\" \"$@\"";
        _processes.Add(Process.Start(new ProcessStartInfo("sh", ["-c", script, executable, source, .. arguments])
        {
            WorkingDirectory = _directory.Path,
            RedirectStandardError = true,
            UseShellExecute = false,
        })!);
        return _processes[^1];
    }

    private ForwarderTunnel OpenTunnel(TunnelAddress address)
    {
        var tunnel = new ForwarderTunnel(
            address, (caller, port) => caller.ForwardAsync(new RedisEndpoint("127.0.0.1", port)), TimeProvider.System, _timeout.Token);
        tunnel.Open();
        return tunnel;
    }

    private TcpListener StartEchoServer()
    {
        var listener = new TcpListener(IPAddress.Loopback, _port);
        listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = EchoAsync(await listener.AcceptTcpClientAsync(_timeout.Token));
            }
        });
        return listener;

        static async Task EchoAsync(TcpClient client)
        {
            using (client)
            {
                await client.GetStream().CopyToAsync(client.GetStream());
            }
        }
    }

    private async Task AssertEchoesAsync(int seed, int bytes)
    {
        var sent = new byte[bytes];
        new Random(seed).NextBytes(sent);
        using var caller = new TcpClient(AddressFamily.InterNetwork);
        await caller.ConnectAsync(Front, _port, _timeout.Token);
        using var received = new MemoryStream();
        var stream = caller.GetStream();
        var receiving = stream.CopyToAsync(received, _timeout.Token);
        await stream.WriteAsync(sent, _timeout.Token);
        caller.Client.Shutdown(SocketShutdown.Send);
        await receiving;
        Assert.True(sent.AsSpan().SequenceEqual(received.ToArray()), $"Sent {bytes} bytes and received {received.Length}.");
    }
}
