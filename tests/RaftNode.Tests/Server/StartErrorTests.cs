using System.Net;
using System.Net.Sockets;
using TestServers;

namespace RaftNode.Tests.Server;

public sealed class StartErrorTests
{
    [Fact]
    public async Task The_error_for_a_port_in_use_names_the_port_and_the_option()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftNodeProcess.StartAsync("--port", $"{port}"));

        Assert.Contains($"The server cannot listen on port {port} at 127.0.0.1", error.Message, StringComparison.Ordinal);
        Assert.Contains("--port", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_for_a_missing_configuration_file_names_the_file()
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftNodeProcess.StartAsync("/nowhere/redis.conf"));

        Assert.Contains("Failed to read the configuration", error.Message, StringComparison.Ordinal);
        Assert.Contains("/nowhere/redis.conf", error.Message, StringComparison.Ordinal);
    }
}
