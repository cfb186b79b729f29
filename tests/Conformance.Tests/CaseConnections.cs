using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Manages the named connections of a test case.</summary>
internal sealed class CaseConnections(RedisEndpoint endpoint, RespVersion version) : IAsyncDisposable
{
    /// <summary>The name of the internal connection that is used only for synchronization.</summary>
    private const string SyncConnection = "(own)";

    private readonly Dictionary<string, RawConnection> _connections = [];

    /// <summary>Returns the connection with the specified name, opening it on first use.</summary>
    public async Task<RawConnection> GetAsync(string name)
    {
        if (!_connections.TryGetValue(name, out var connection))
        {
            _connections[name] = connection = await RawConnection.OpenAsync(endpoint, version);
            await connection.ExecuteAsync("PING\r\n"u8.ToArray());
        }

        return connection;
    }

    /// <summary>Executes a step and returns its reply, or <see langword="null"/> if the step doesn't expect one.</summary>
    public async Task<byte[]?> ExecuteAsync(Step step)
    {
        var connection = await GetAsync(step.Connection);
        if (step.Closes)
        {
            _connections.Remove(step.Connection);
            await connection.DisposeAsync();
        }
        else if (step.HasReply)
        {
            return await connection.ExecuteAsync(step);
        }
        else
        {
            await connection.SendAsync(step.Request);
        }

        await SyncAsync();
        return null;
    }

    /// <summary>Waits until the server has processed everything sent so far, using a <c>PING</c> on a separate connection.</summary>
    /// <remarks>The server can read connections in any order, but it serves all ready connections before it sends any reply.</remarks>
    private async Task SyncAsync() => await (await GetAsync(SyncConnection)).ExecuteAsync("PING\r\n"u8.ToArray());

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Values)
        {
            await connection.DisposeAsync();
        }
    }
}
