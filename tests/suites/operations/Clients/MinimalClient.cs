using Operations.Deployments;

namespace Operations.Clients;

/// <summary>
/// The simplest correct client. It stays on its server until a write fails, and then looks for the primary again. In a cluster, it follows
/// redirections without remembering the slots.
/// </summary>
internal sealed class MinimalClient(Deployment deployment) : IClient
{
    private const int MaxRedirections = 3;

    private static readonly string[] Rejections = ["READONLY", "NOREPLICAS", "CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOPERM"];

    private readonly Dictionary<string, Connection> _connections = [];
    private string? _node;
    private int _lookups;

    public async Task<Outcome> WriteAsync(string key, string? value)
    {
        string[] command = value is null ? ["DEL", key] : ["SET", key, value];
        var isAsking = false;
        _node ??= await FindServerAsync();
        for (var attempt = 0; attempt <= MaxRedirections && _node is { } node; attempt++)
        {
            if ((_connections.GetValueOrDefault(node) ?? await Connection.OpenAsync(deployment.GetAddress(node))) is not { } connection)
            {
                break;
            }

            _connections[node] = connection;
            var reply = (await connection.SendAsync(isAsking ? [["ASKING"], command] : [command], IClient.Timeout))?[^1];
            if (reply is "OK" or long)
            {
                return new(reply is not 0L, node);
            }

            var words = (reply as Error)?.Message.Split(' ');
            if (words is ["MOVED" or "ASK", _, var address] && address.LastIndexOf(':') is >= 0 and var colon)
            {
                (_node, isAsking) = (deployment.FindNode(address[..colon], long.Parse(address[(colon + 1)..])), words[0] == "ASK");
                continue;
            }

            _node = null;
            _connections.Remove(node);
            connection.Dispose();
            return new(words is not null && Rejections.Contains(words[0]) ? false : null);
        }

        _node = null;
        return new(false);
    }

    public void Dispose() => Array.ForEach([.. _connections.Values], connection => connection.Dispose());

    /// <summary>Asks the next sentinel for the primary, or else tries the next server.</summary>
    private async Task<string?> FindServerAsync()
    {
        var nodes = deployment.World.HasSentinels ? deployment.Sentinels : deployment.Servers;
        var node = nodes.ElementAtOrDefault(_lookups++ % Math.Max(nodes.Length, 1));
        return node is not null && deployment.World.HasSentinels ? await deployment.AskSentinelAsync(node) : node;
    }
}
