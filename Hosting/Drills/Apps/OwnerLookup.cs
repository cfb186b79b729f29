using System.Net;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Network.Faults.Callers;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Finds the app that opened a connection, using the process that owns the socket or the container's IP address.</summary>
internal sealed class OwnerLookup(IReadOnlyList<DrilledApp> apps, ProcessLookup processes, TimeProvider time)
{
    /// <summary>
    /// The time to wait for Aspire to report a starting app. The app can connect before its process or container is known.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The interval at which a lookup is repeated meanwhile.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The timeout for <c>docker inspect</c>, which normally takes a fraction of a second.</summary>
    private static readonly TimeSpan InspectTimeout = TimeSpan.FromSeconds(10);

    private readonly SharedListing<ILookup<string, string>> _containers = new(ListAddresses);

    /// <summary>Gets the listing of child processes. Concurrent drills share it.</summary>
    public static SharedListing<ILookup<string, string>> Children { get; } = new(_ => ProcessTree.ListChildren());

    /// <summary>Returns the app and the process that opened a connection, or null if it's none of the apps.</summary>
    public async Task<ClientOwner?> FindAsync(RelayConnection connection)
    {
        try
        {
            for (var start = time.GetTimestamp(); ; await Task.Delay(RetryInterval, time).ConfigureAwait(false))
            {
                var isAnyStarting = apps.Any(app => app.IsStarting);
                var owner = await FindRunningAsync(connection).ConfigureAwait(false);
                if (owner is not null || !isAnyStarting || time.GetElapsedTime(start) > StartTimeout)
                {
                    return owner;
                }
            }
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static ClientOwner CreateOwner(DrilledApp app, string id) =>
        new(app.Traffic, int.TryParse(id, provider: null, out var process) ? process : StringComparer.Ordinal.GetHashCode(id));

    /// <summary>Returns the IDs of containers, keyed by their IP addresses.</summary>
    private static ILookup<string, string> ListAddresses(string[] containers)
    {
        const string format = "{{.Id}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}";
        var result = ProcessRunner.Run(InspectTimeout, Machine.ContainerRuntime.Command, ["inspect", "--format", format, .. containers]);
        return result.Output.Split('\n').Select(line => line.Split(' ', StringSplitOptions.TrimEntries))
            .SelectMany(words => words.Skip(1), (words, address) => (Address: address, Id: words[0]))
            .ToLookup(one => one.Address, one => one.Id, StringComparer.Ordinal);
    }

    /// <summary>Returns the apps keyed by the IDs of their containers, or of their processes.</summary>
    private Dictionary<string, DrilledApp> GetIds(bool areContainers) => (
        from app in apps
        where app.Resource?.IsContainer() == areContainers
        from snapshot in app.Instances.Values
        let id = ResourceIds.Get(snapshot)
        where id is not null && !KnownResourceStates.TerminalStates.Contains(snapshot.State?.Text)
        select (id, app)).DistinctBy(one => one.id).ToDictionary(StringComparer.Ordinal);

    private async Task<ClientOwner?> FindRunningAsync(RelayConnection connection)
    {
        var address = connection.ContainerAddress ?? connection.Remote.Address;
        return (connection.ContainerAddress is null ? await FindProcessAsync(connection).ConfigureAwait(false) : null)
            ?? (IPAddress.IsLoopback(address) ? null : await FindContainerAsync(address).ConfigureAwait(false));
    }

    private async Task<ClientOwner?> FindContainerAsync(IPAddress address) => GetIds(areContainers: true) is { Count: > 0 } ids
        ? (await _containers.GetAsync(ids.Keys).ConfigureAwait(false))[$"{address}"].Where(ids.ContainsKey)
            .Select(id => CreateOwner(ids[id], id)).FirstOrDefault()
        : null;

    private async Task<ClientOwner?> FindProcessAsync(RelayConnection connection)
    {
        // Aspire reports the process that it started, such as 'dotnet run' or npm, and the app is a descendant.
        var ids = GetIds(areContainers: false);
        var children = await Children.GetAsync([]).ConfigureAwait(false);
        for (var parents = new Queue<string>(ids.Keys); parents.TryDequeue(out var parent);)
        {
            children[parent].Where(child => ids.TryAdd(child, ids[parent])).ToList().ForEach(parents.Enqueue);
        }

        Task<string?> FindOwnerAsync(string[] candidates) => processes.FindOwnerAsync(candidates, connection.Remote, connection.Local);
        if (await FindOwnerAsync([.. ids.Keys]).ConfigureAwait(false) is { } owner)
        {
            return CreateOwner(ids[owner], owner);
        }

        // A traffic callback runs in this process.
        var callback = apps.FirstOrDefault(app => app.Resource is null);
        return callback is null || await FindOwnerAsync([$"{Environment.ProcessId}"]).ConfigureAwait(false) is null
            ? null
            : new(callback.Traffic, Environment.ProcessId);
    }
}
