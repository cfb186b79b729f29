using System.Collections.Concurrent;
using System.Net;
using RedisTopologies;

namespace Testing.Tests.Checks;

/// <summary>Runs whole checks against a real server, with an app whose writes have outcomes that the test chooses.</summary>
[Collection(nameof(FaultyReplication))]
public sealed class KnownOutcomeTests(FaultyReplication shared)
{
    private const int Runs = 100;

    /// <summary>The number of writes in a run whose fate is chosen at random. Later writes are stored.</summary>
    private const int ScriptedWrites = 30;

    private enum Fate
    {
        Stored,
        AcknowledgedLate,
        Refused,
        FailedAndAbsent,
        FailedButPresent,
        HangsAndAbsent,
        HangsButPresent,

        // The remaining fates are violations.
        Dropped,
        DroppedAndAcknowledgedLate,
        Doubled,
        DoubledAndFailed,
        RefusedButPresent,
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task In_100_runs_the_checker_names_exactly_the_lost_and_duplicated_writes()
    {
        await shared.Cache.RecoverAsync();
        var directory = Directory.CreateTempSubdirectory("timelines");
        var seen = new ConcurrentDictionary<Fate, bool>();
        try
        {
            // Each run has its own key. A topology allows at most 64 faults at a time.
            await Parallel.ForAsync(0, Runs, new ParallelOptions { MaxDegreeOfParallelism = 50 }, async (seed, _) =>
                Array.ForEach(await RunAsync(seed, directory.FullName), fate => seen[fate] = true));
        }
        finally
        {
            directory.Delete(recursive: true);
        }

        Assert.Equal(Enum.GetValues<Fate>(), seen.Keys.Order());
    }

    private static async Task<HttpResponseMessage> WriteAsync(IdList list, int id, Fate fate, Task nextWrite)
    {
        if (fate is Fate.AcknowledgedLate or Fate.DroppedAndAcknowledgedLate)
        {
            await nextWrite;
        }

        var copies = fate switch
        {
            Fate.Doubled or Fate.DoubledAndFailed => 2,
            Fate.Stored or Fate.AcknowledgedLate or Fate.FailedButPresent or Fate.HangsButPresent or Fate.RefusedButPresent => 1,
            _ => 0,
        };

        // Every request changes some data, so that the fault meets traffic however many writes are dropped.
        await list.Client.WriteAsync($"{list.Key}:last", "1"u8.ToArray());
        for (var copy = 0; copy < copies; copy++)
        {
            await list.AddAsync(id);
        }

        return fate switch
        {
            Fate.HangsAndAbsent or Fate.HangsButPresent => await new TaskCompletionSource<HttpResponseMessage>().Task,
            Fate.Refused or Fate.RefusedButPresent => new(HttpStatusCode.TooManyRequests),
            Fate.FailedButPresent => new(HttpStatusCode.ServiceUnavailable),
            Fate.FailedAndAbsent or Fate.DoubledAndFailed => throw new TimeoutException("<script>timed out</script>"),
            _ => new(HttpStatusCode.Created),
        };
    }

    /// <summary>Runs one check, and returns the fates of its writes. Every third run has no violations.</summary>
    private async Task<Fate[]> RunAsync(int seed, string directory)
    {
        var random = new Random(seed);
        var choices = Enum.GetValues<Fate>().Where(fate => seed % 3 != 0 || fate < Fate.Dropped).ToArray();
        var script = Enumerable.Range(0, ScriptedWrites).Select(_ => random.Next(3) == 0 ? choices[random.Next(choices.Length)] : default)
            .ToArray();
        var fates = new ConcurrentDictionary<int, Fate>();
        var started = new ConcurrentDictionary<int, TaskCompletionSource>();
        TaskCompletionSource Started(int id) => started.GetOrAdd(id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

        // Half of the runs start with data from an earlier check, which must not affect the result.
        await using var list = IdList.WithLongTimeouts(shared.Cache);
        var existing = seed % 2 * 7;
        await Task.WhenAll(Enumerable.Range(1, existing).Select(list.AddAsync));
        var report = await shared.Cache.CheckWritesAsync(
            Fault.AddReplicationLag(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(300)),
            id =>
            {
                Started(id).SetResult();
                return WriteAsync(list, id, fates[id] = script.ElementAtOrDefault(id - existing - 1), Started(id + 1).Task);
            },
            list.ReadAsync,
            new()
            {
                Interval = TimeSpan.FromMilliseconds(25),
                WriteTimeout = TimeSpan.FromMilliseconds(50),
                WarmUp = TimeSpan.FromMilliseconds(100),
                DrainTimeout = TimeSpan.FromSeconds(4),
                SkipControl = true,
                TimelineDirectory = directory,
            });

        int[] Ids(params Fate[] wanted) => [.. fates.Where(write => wanted.Contains(write.Value)).Select(write => write.Key).Order()];

        // If writing stopped at a write that waits for the next one, that write is never acknowledged.
        var unfinished = Ids(Fate.AcknowledgedLate, Fate.DroppedAndAcknowledgedLate).Where(id => !fates.ContainsKey(id + 1)).ToArray();
        var lost = Ids(Fate.Dropped, Fate.DroppedAndAcknowledgedLate).Except(unfinished).ToArray();
        Assert.Equal(lost, report.Lost);
        Assert.Equal(Ids(Fate.Doubled, Fate.DoubledAndFailed), report.Duplicated);
        Assert.Equal(Ids(Fate.RefusedButPresent), report.Unexpected);
        Assert.Equal(Ids(Fate.Refused), report.Rejected);
        Assert.Equal(Ids(Fate.Stored, Fate.AcknowledgedLate).Except(unfinished), report.Stored);
        Assert.Equal(
            Ids(Fate.FailedAndAbsent, Fate.FailedButPresent, Fate.HangsAndAbsent, Fate.HangsButPresent).Concat(unfinished).Order(),
            report.Unknown);
        Assert.Equal(
            Ids(Fate.FailedButPresent, Fate.HangsButPresent),
            report.Writes.Where(write => write is { Outcome: WriteOutcome.Unknown, Copies: 1 }).Select(write => write.Id));
        Assert.Equal(Ids(Fate.FailedButPresent, Fate.DoubledAndFailed, Fate.RefusedButPresent), report.FailedButApplied);

        var failure = Record.Exception(report.AssertNoneLostOrDuplicated);
        Assert.Equal(lost.Length + Ids(Fate.Doubled, Fate.DoubledAndFailed, Fate.RefusedButPresent).Length > 0, failure is not null);
        if (failure is not null)
        {
            var timeline = await File.ReadAllTextAsync(failure.Message.Split("Timeline: ")[1]);
            Assert.DoesNotContain("<script>timed out", timeline, StringComparison.Ordinal);
        }

        return [.. fates.Values];
    }
}
