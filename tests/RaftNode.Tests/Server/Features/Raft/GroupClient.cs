using System.Net;
using StackExchange.Redis;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>A fixture that provides a three-node Raft group and a StackExchange.Redis client that is connected to all nodes.</summary>
public sealed class GroupClient : IAsyncLifetime
{
    private RaftGroupServers _group = null!;

    public ConnectionMultiplexer Connection { get; private set; } = null!;

    public IDatabase Database => Connection.GetDatabase();

    /// <summary>Gets the server that the client considers the master.</summary>
    public IServer Master => Connection.GetServers().Single(server => !server.IsReplica);

    public async Task InitializeAsync()
    {
        // Use a long election timeout so that a busy machine doesn't cause an unexpected leader change.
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
