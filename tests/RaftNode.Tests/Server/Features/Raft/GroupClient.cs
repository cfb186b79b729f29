using System.Net;
using StackExchange.Redis;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>A group of three and StackExchange.Redis connected with all of them, as an application has it.</summary>
public sealed class GroupClient : IAsyncLifetime
{
    private RaftGroupServers _group = null!;

    public ConnectionMultiplexer Connection { get; private set; } = null!;

    public IDatabase Database => Connection.GetDatabase();

    /// <summary>The one server that the client takes for a master.</summary>
    public IServer Master => Connection.GetServers().Single(server => !server.IsReplica);

    public async Task InitializeAsync()
    {
        // A busy machine does not make another one lead, unless a test has it so.
        _group = await InProcess.FormGroupAsync(3, "--raft.election-timeout", "4000");
        Connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = [.. _group.Servers.Select(server => new IPEndPoint(IPAddress.Loopback, server.Endpoint.Port))],
            AllowAdmin = true,
            ConnectTimeout = (int)Eventually.DefaultDeadline.TotalMilliseconds,
            AsyncTimeout = (int)Eventually.DefaultDeadline.TotalMilliseconds,
        });
    }

    public async Task DisposeAsync()
    {
        await Connection.DisposeAsync();
        await _group.DisposeAsync();
    }
}
