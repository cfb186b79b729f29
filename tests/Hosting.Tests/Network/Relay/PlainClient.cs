using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace Hosting.Tests.Network.Relay;

/// <summary>Creates a client that connects to a single address, like an app that reads <c>NAME_URI</c>.</summary>
internal static class PlainClient
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static async Task<NodeConnection> ConnectAsync(RedisTopologyResource topology)
    {
        var uri = new Uri((await topology.Handle!.Resource.UriExpression.GetValueAsync(CancellationToken.None))!);
        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = new RedisEndpoint(uri.Host, uri.Port),
            Password = uri.UserInfo.TrimStart(':'),
            Tls = uri.Scheme == "rediss" ? topology.Tls : null,
            ConnectTimeout = Timeout,
            CommandTimeout = Timeout,
        });
        await connection.WaitUntilConnectedAsync(CancellationToken.None);
        return connection;
    }
}
