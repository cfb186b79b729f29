using System.Diagnostics;
using System.Globalization;
using Bench;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Measures the latency of a durable Raft log append, compared with a raw write and fsync of the same size.</summary>
internal static class LogSpeed
{
    private const int PayloadBytes = 200;

    /// <summary>The bytes written per entry, including the log's framing overhead for a single-entry batch.</summary>
    private const int WriteBytes = PayloadBytes + 80;

    /// <summary>
    /// The number of writes in each measurement pass. Passes are short so that all variants see the same background load.
    /// </summary>
    private const int Writes = 500;

    /// <summary>The number of passes per variant in each round.</summary>
    private const int Passes = 6;

    private static readonly LogLimits Unprepared = new() { PreallocatedBytes = 0 };

    /// <summary>Log limits that are small enough to cause several segment rollovers per pass.</summary>
    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 32 * 1024, PreallocatedBytes = 32 * 1024 };

    /// <summary>The variants to compare. Each performs sequential writes and returns their latencies in microseconds.</summary>
    private static readonly (string Name, Func<DirectoryDisk, List<double>> Run)[] Variants =
    [
        ("raw, growing file", disk => RunBare(disk, preparedBytes: 0)),
        ("raw, preallocated file", disk => RunBare(disk, Writes * WriteBytes)),
        ("log, no preallocation", disk => RunLog(disk, Unprepared, _ => { })),
        ("log", disk => RunLog(disk, LogLimits.Default, _ => { })),
        ("log, recycled segments", disk => RunLog(disk, SmallSegments, log => log.Log.Compact(log.Log.Index.Last.Index))),
    ];

    public static Task RunAsync(BenchSettings settings)
    {
        foreach (var count in new[] { 1, 3 })
        {
            Console.WriteLine(
                $"{count} writer(s), {settings.Rounds * Passes} passes of {Writes} {PayloadBytes}-byte writes, latency in µs");
            var times = Variants.ToDictionary(variant => variant.Name, _ => new List<double>());
            for (var pass = 0; pass < settings.Rounds * Passes; pass++)
            {
                foreach (var (name, run) in Variants)
                {
                    times[name].AddRange(RunConcurrently(count, run));
                }
            }

            foreach (var (name, _) in Variants)
            {
                Print(name, times[name], Stats.Median(times[Variants[0].Name]), Stats.Median(times[Variants[1].Name]));
            }
        }

        return Task.CompletedTask;
    }

    private static void Print(string name, List<double> times, double grown, double prepared)
    {
        var median = Stats.Median(times);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-25} median {median,6:F0}  p99 {Stats.Percentile(times, 0.99),6:F0}  p99.9 {Stats.Percentile(times, 0.999),6:F0}  "
            + $"ratio to raw: growing {median / grown:F2}  preallocated {median / prepared:F2}"));
    }

    private static IEnumerable<double> RunConcurrently(int count, Func<DirectoryDisk, List<double>> run)
    {
        var results = new List<double>[count];
        using var all = new Barrier(count);
        var threads = Enumerable.Range(0, count).Select(i => new Thread(() =>
        {
            using var folder = new TemporaryDirectory();
            using var disk = new DirectoryDisk(folder.Path);
            all.SignalAndWait();
            results[i] = run(disk);
            all.SignalAndWait();
        })).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return results.SelectMany(result => result);
    }

    private static List<double> RunBare(DirectoryDisk disk, int preparedBytes)
    {
        using var file = disk.Create("bare");
        file.Write(new byte[preparedBytes], 0);
        file.Sync();
        var bytes = new byte[WriteBytes];
        return Measure(i =>
        {
            file.Write(bytes, i * (long)WriteBytes);
            file.Sync();
        }, () => { });
    }

    private static List<double> RunLog(DirectoryDisk disk, LogLimits limits, Action<RecoveredLog> afterwards)
    {
        using var log = LogRecovery.Open(disk, new LogIdentity(1, 1), SnapshotMetadata.None, limits, TimeProvider.System);
        var payload = new byte[PayloadBytes];
        return Measure(
            i => log.Log.Write([new LogWrite { Number = i, Entries = [new LogEntry(new LogPosition(1, i + 1), EntryKind.Data, payload)] }]),
            () => afterwards(log));
    }

    /// <summary>Returns the latency of each write in microseconds, excluding the time spent in <paramref name="afterwards"/>.</summary>
    private static List<double> Measure(Action<int> write, Action afterwards)
    {
        var times = new List<double>(Writes);
        for (var i = 0; i < Writes; i++)
        {
            var start = Stopwatch.GetTimestamp();
            write(i);
            times.Add(Stopwatch.GetElapsedTime(start).TotalMicroseconds);
            afterwards();
        }

        return times;
    }
}
