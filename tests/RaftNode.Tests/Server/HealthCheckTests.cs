using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server;

public sealed class HealthCheckTests
{
    [Fact]
    public void A_responsive_server_is_healthy()
    {
        using var server = new InProcessServer();

        Assert.Equal((0, ""), Check(new ServerSettings { Port = server.Port }));
    }

    [Fact]
    public void A_server_bound_to_all_addresses_is_healthy()
    {
        using var server = new InProcessServer("bind *");

        Assert.Equal((0, ""), Check(new ServerSettings { Port = server.Port, Bind = [BindAddress.Parse("*")!] }));
    }

    [Fact]
    public void A_server_that_requires_a_password_is_healthy()
    {
        using var server = new InProcessServer("requirepass secret");

        Assert.Equal((0, ""), Check(new ServerSettings { Port = server.Port }));
    }

    [Fact]
    public void The_health_check_connects_through_a_Unix_socket()
    {
        using var folder = new TemporaryDirectory();
        var path = Path.Combine(folder.Path, "socket");
        using var server = new InProcessServer($"unixsocket {path}");

        Assert.Equal((0, ""), Check(new ServerSettings { Port = 0, UnixSocket = path }));
    }

    [Theory]
    [InlineData("--check-health", "--port")]
    [InlineData("--port", "--check-health")]
    public async Task The_check_health_option_works_in_any_position(string first, string second)
    {
        using var server = new InProcessServer();
        string[] settings = first == HealthCheck.Option ? [first, second, $"{server.Port}"] : [first, $"{server.Port}", second];

        Assert.Equal("", await Tool.RunAsync("dotnet", [Path.Combine(AppContext.BaseDirectory, "RaftNode.dll"), .. settings]));
    }

    [Fact]
    public void The_health_check_fails_if_no_server_is_listening()
    {
        var (code, output) = Check(new ServerSettings { Port = FreePorts.Next() });

        Assert.Equal(1, code);
        Assert.StartsWith("The server is not responding: ", output);
    }

    [Fact]
    public async Task A_server_that_replies_with_LOADING_is_not_healthy()
    {
        using var listener = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        listener.Start();
        var port = ((System.Net.IPEndPoint)listener.LocalEndpoint).Port;
        var replying = Task.Run(() =>
        {
            using var client = listener.AcceptTcpClient();
            client.GetStream().Write("-LOADING Redis is loading the dataset in memory\r\n"u8);
            client.GetStream().ReadByte();
        });

        Assert.Equal(
            (1, "Unexpected reply to PING: -LOADING Redis is loading the dataset in memory\n"),
            Check(new ServerSettings { Port = port }));
        await replying.WaitAsync(TimeSpan.FromSeconds(20));
    }

    private static (int Code, string Output) Check(ServerSettings settings)
    {
        using var output = new StringWriter { NewLine = "\n" };
        return (HealthCheck.Run(new ServerConfiguration { Server = settings }, output), output.ToString());
    }
}
