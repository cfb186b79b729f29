using System.Diagnostics;
using System.Globalization;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Failover.Partitions;

/// <summary>Partitions the primary of a topology once, while several independent writers use it.</summary>
/// <remarks>
/// Each writer has its own client, list and check. The checks start together and partition the same node, so their faults merge into one.
/// The first check ends the partition and acts as the operator of a master-replica topology.
/// </remarks>
internal sealed class PartitionRound(TestTopology topology, IReadOnlyList<Scenario> scenarios, int number, TimeSpan duration, int rate)
{
    /// <summary>The highest rate in writes per second, which corresponds to the checker's shortest interval.</summary>
    public const int MaxRate = 1000;

    /// <summary>The shortest partition in seconds. It leaves time for the operator, who promotes a replica after 2 seconds.</summary>
    public const int MinSeconds = 3;

    /// <summary>The hash tag of all keys, which puts them on the same shard of a cluster.</summary>
    private const string HashTag = "{bench}";

    /// <summary>How much earlier the other checks end their faults, so that the first check is the one that heals the network.</summary>
    private static readonly TimeSpan HealMargin = TimeSpan.FromSeconds(1);

    /// <summary>The time allowed for a client's first successful write. It allows for a full synchronization of a replica.</summary>
    private static readonly TimeSpan WarmUpTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly TaskCompletionSource _allReady = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _notReady = scenarios.Count;

    /// <summary>Runs the round and returns a result for every writer, including those whose check failed.</summary>
    public async Task<WriterResult[]> RunAsync()
    {
        WriterResult[] results = [.. scenarios.Select(scenario => new WriterResult(scenario, number, Report: null, Error: null))];
        string? error;
        try
        {
            // Restore the topology in case the previous round failed.
            await topology.RecoverAsync();
            var primary = await topology.PrimaryAsync(HashTag);
            results = await Task.WhenAll(scenarios.Select(CheckAsync));
            string[] faults = [.. results.Select(result => result.Report?.Fault).OfType<string>().Distinct(StringComparer.Ordinal)];
            error = faults.Length > 1 ? $"The checks injected different faults: {string.Join(", ", faults)}."
                : await topology.PrimaryAsync(HashTag) == primary ? $"{primary} is still the primary."
                : null;
        }
        catch (Exception failure)
        {
            error = failure.Message;
        }

        return [.. results.Select(result => result with { Error = result.Error ?? error })];
    }

    /// <summary>Writes until a write succeeds, so that a slow handshake or a lagging replica doesn't delay one check's fault.</summary>
    private static async Task WarmUpAsync(IListWriter writer)
    {
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(RetryInterval))
        {
            try
            {
                await writer.AppendAsync(0);
                return;
            }
            catch (Exception) when (Stopwatch.GetElapsedTime(start) < WarmUpTimeout)
            {
                // Try again. The check ignores IDs that exist before it starts.
            }
        }
    }

    private async Task<WriterResult> CheckAsync(Scenario scenario, int index)
    {
        var key = $"{HashTag}:{number}:{index}";
        var ready = new Lazy<Task>(SignalReady);
        try
        {
            await using var writer = scenario.Client == Client.StackExchange
                ? await StackExchangeWriter.ConnectAsync(topology.ConnectionString, key, scenario.Waits)
                : new RedisLibWriter(topology.Options, key, scenario.Waits);

            await WarmUpAsync(writer);

            // A control run would make the writers inject their faults at different times.
            var options = new WriteCheckOptions { Interval = TimeSpan.FromSeconds(1.0 / rate), SkipControl = true };
            var report = await topology.CheckWritesAsync(
                RedisTopologies.Fault.PartitionPrimary(index == 0 ? duration : duration - HealMargin).ForKey(key),
                async id =>
                {
                    await ready.Value;
                    await writer.AppendAsync(id);
                },
                () => ReadAsync(key),
                index == 0 ? options : options with { OperatorDelay = duration });
            return new(scenario, number, report, Error: null);
        }
        catch (Exception failure)
        {
            // Release the other writers if this one failed before its first write.
            _ = ready.Value;
            return new(scenario, number, Report: null, failure.Message);
        }
    }

    /// <summary>Records that a writer is ready, and returns a task that completes when all writers are.</summary>
    private Task SignalReady()
    {
        if (Interlocked.Decrement(ref _notReady) == 0)
        {
            _allReady.SetResult();
        }

        return _allReady.Task;
    }

    /// <summary>Reads a list directly from the primary, so that the result doesn't depend on the client under test.</summary>
    private async Task<int[]?> ReadAsync(string key)
    {
        var primary = await topology.PrimaryAsync(key);
        var ids = await primary.AskAsync("LRANGE", key, 0, -1);
        return [.. ids.AsArray().Select(id => int.Parse(id.AsString(), CultureInfo.InvariantCulture))];
    }
}
