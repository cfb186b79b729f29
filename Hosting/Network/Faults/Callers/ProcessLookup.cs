using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Faults.Callers;

/// <summary>Determines which process node, if any, opened a connection to the relay, by finding the owner of the caller's socket.</summary>
/// <remarks>Container nodes need no lookup, because each one's connections arrive through its own tunnel.</remarks>
internal abstract class ProcessLookup(TopologyPlan plan, ResourceNotificationService notifications)
{
    /// <summary>
    /// The maximum time to wait for Aspire to report the ID of a starting node. A node can open connections before its ID is known.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(2);

    private volatile bool _isVerified;

    public static ProcessLookup Create(TopologyPlan plan, ResourceNotificationService notifications) =>
        Platform.HasSocketDiagnostics
            ? new LinuxProcessLookup(plan, notifications)
            : new PortableProcessLookup(plan, notifications);

    /// <summary>Checks that lookups work, by opening a connection within this process and looking up its owner.</summary>
    /// <exception cref="IOException">Lookups don't work on this machine.</exception>
    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        if (_isVerified)
        {
            return;
        }

        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var caller = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await caller.ConnectAsync(listener.LocalEndpoint, cancellationToken).ConfigureAwait(false);
        var owner = await FindOwnerAsync(
            [$"{Environment.ProcessId}"], (IPEndPoint)caller.LocalEndPoint!, (IPEndPoint)listener.LocalEndpoint).ConfigureAwait(false);
        _isVerified = owner is not null ? true : throw new IOException("The operating system doesn't report the owners of sockets.");
    }

    /// <summary>Returns the node that opened a connection, or null for a client or a caller that has already disconnected.</summary>
    /// <param name="remote">The caller's end of the connection.</param>
    /// <param name="local">The relay's end of the connection.</param>
    /// <exception cref="IOException">The lookup failed.</exception>
    public async Task<IRedisNodeResource?> FindNodeAsync(IPEndPoint remote, IPEndPoint local)
    {
        var starting = plan.Nodes.Where(node => notifications.TryGetCurrentState(node.Name, out var now) && IsStarting(now)).ToArray();
        var node = await FindRunningNodeAsync(remote, local).ConfigureAwait(false);
        if (node is not null || starting.Length == 0)
        {
            return node;
        }

        using var timeout = new CancellationTokenSource(StartTimeout);
        Task started = Task.WhenAll(
            starting.Select(one => notifications.WaitForResourceAsync(one.Name, now => !IsStarting(now), timeout.Token)));
        await started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await FindRunningNodeAsync(remote, local).ConfigureAwait(false);
    }

    /// <summary>Returns the ID of the process that owns the caller's socket, or null if none of the candidates does.</summary>
    /// <exception cref="IOException">The lookup failed.</exception>
    internal abstract Task<string?> FindOwnerAsync(IReadOnlyCollection<string> candidates, IPEndPoint remote, IPEndPoint local);

    private static bool IsStarting(ResourceEvent now) => now.Snapshot.State?.Text == KnownResourceStates.Starting
        || (now.Snapshot.State?.Text == KnownResourceStates.Running && ResourceIds.Get(now.Snapshot) is null);

    private async Task<IRedisNodeResource?> FindRunningNodeAsync(IPEndPoint remote, IPEndPoint local)
    {
        var nodes = new Dictionary<string, IRedisNodeResource>(StringComparer.Ordinal);
        foreach (var node in plan.Nodes)
        {
            if (notifications.TryGetCurrentState(node.Name, out var now) && ResourceIds.Get(now.Snapshot) is { } id
                && !KnownResourceStates.TerminalStates.Contains(now.Snapshot.State?.Text))
            {
                nodes[id] = node;
            }
        }

        return await FindOwnerAsync([.. nodes.Keys], remote, local).ConfigureAwait(false) is { } owner ? nodes[owner] : null;
    }
}
