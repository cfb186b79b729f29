using Operations.Clients;
using Operations.Deployments;
using Operations.Deployments.Local;

namespace Operations.Cases;

/// <summary>A formed topology with data and writers. It's reused for one case after another.</summary>
internal sealed class Testbed : IAsyncDisposable
{
    /// <summary>The number of keys per shard. It stays about the same, because the writers delete as many keys as they set.</summary>
    public const int KeysPerShard = 1000;

    /// <summary>The number of consecutive writes that must succeed after a fault. It's enough to cover a cluster's shards.</summary>
    private const int WritableStreak = 30;

    /// <summary>Creates a testbed. In the benchmark, the writers use a single slot, because other shards would hide an outage.</summary>
    public Testbed(Deployment deployment)
    {
        (Deployment, Ledger) = (deployment, new(deployment));
        (deployment as LocalDeployment)?.OnResult = OnResult;
        var (tag, deletes) = deployment.World.IsMeasured ? ("{measured}", false) : ("", true);
        Writers =
        [
            new(new MinimalClient(Deployment), Ledger, $"{tag}minimal", deletes),
            new(new StackExchangeClient(Deployment), Ledger, $"{tag}stackexchange", deletes),
        ];
    }

    public Deployment Deployment { get; }

    public Ledger Ledger { get; }

    /// <summary>Gets the writers. The first one uses the minimal client.</summary>
    public Writer[] Writers { get; }

    /// <summary>Gets or sets the result of the last failover or resize command that failed.</summary>
    public string? FailedCommand { get; set; }

    /// <summary>Starts the topology, and waits until it's healthy.</summary>
    public async Task FormAsync()
    {
        Log.Clear();
        await Deployment.CreateAsync();
        await Wait.UntilNoErrorAsync(Deployment.FindErrorAsync, Deployment.RecoveryTimeout, intervalMilliseconds: 100);
    }

    public async Task FillAsync()
    {
        var primaries = await Deployment.FindPrimariesAsync();
        string[] keys = [.. Enumerable.Range(0, KeysPerShard * primaries.Length).Select(number => $"initial:{number}")];
        foreach (var primary in primaries)
        {
            // Random values don't compress, so a slow server still responds to clients between the chunks that it loads.
            var replies = await Deployment.QueryAllAsync(primary, [.. keys.Select(key => new[] { "SET", key, $"{Guid.NewGuid()}" })]);
            foreach (var key in keys.Where((_, index) => replies?[index] is "OK"))
            {
                Ledger.Add(new Write(key, IsSet: true, primary, Wait.Now));
            }
        }

        await Ledger.AuditAsync(Deployment.RecoveryTimeout);
    }

    /// <summary>Starts the writers, and waits until the topology has accepted new writes.</summary>
    public async Task WaitUntilWritableAsync()
    {
        Array.ForEach(Writers, writer => writer.Start());
        var (writer, target) = (Writers[0], Writers[0].Acknowledged + WritableStreak);
        if (!await Wait.UntilAsync(() => writer.Streak >= WritableStreak && writer.Acknowledged >= target, Deployment.RecoveryTimeout))
        {
            throw new TimeoutException($"writes still fail; {await FindErrorAsync() ?? "the topology is healthy"}");
        }
    }

    /// <summary>Waits until the topology is healthy and writable.</summary>
    public async Task SettleAsync()
    {
        await Wait.UntilNoErrorAsync(FindErrorAsync, Deployment.RecoveryTimeout);
        await WaitUntilWritableAsync();
    }

    /// <summary>Stops the writers, and waits until every server has all writes. After that, any one disk can be lost.</summary>
    public async Task ReplicateAllAsync()
    {
        await SettleAsync();
        await StopWritersAsync();
        foreach (var primary in Deployment.World.IsRaft ? [] : await Deployment.FindPrimariesAsync())
        {
            var offset = await ReadOffsetAsync(primary);
            foreach (var replica in await Deployment.FindReplicasAsync(primary))
            {
                await Wait.UntilNoErrorAsync(
                    async () => await ReadOffsetAsync(replica) >= offset ? null : $"{replica} is behind", Deployment.RecoveryTimeout);
            }
        }
    }

    public Task StopWritersAsync() => Task.WhenAll(Writers.Select(writer => writer.StopAsync()));

    public async ValueTask DisposeAsync()
    {
        Deployment.OnStep = null;
        await Task.WhenAll(Writers.Select(writer => writer.DisposeAsync().AsTask()));
        await Deployment.DisposeAsync();
    }

    private async Task<string?> FindErrorAsync()
    {
        if (Deployment is LocalDeployment { Size: null } resized)
        {
            await resized.ForgetRemovedNodesAsync();
        }

        return await Deployment.FindErrorAsync();
    }

    private async Task<long> ReadOffsetAsync(string node) =>
        long.Parse((await Deployment.ReadInfoAsync(node, "replication")).GetValueOrDefault("master_repl_offset", "0"));

    private void OnResult(TimeSpan commandStart, string message)
    {
        FailedCommand = message.StartsWith('+') ? FailedCommand : message;
        if (message.Contains("no writes were lost", StringComparison.OrdinalIgnoreCase))
        {
            Ledger.WithdrawExcuses(commandStart);
        }
    }
}
