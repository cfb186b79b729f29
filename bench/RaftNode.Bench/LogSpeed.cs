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
    private const int Turns = 6;

    private static readonly LogLimits Unprepared = new() { PreparedBytes = 0 };

    /// <summary>Log limits that are small enough to cause several segment rollovers per pass.</summary>
    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 32 * 1024, PreparedBytes = 32 * 1024 };

    /// <summary>The variants to compare. Each performs sequential writes and returns their latencies in microseconds.</summary>
    private static readonly (string Name, Func<FolderDisk, List<double>> Run)[] Ways =
    [
        ("raw, growing file", disk => RunBare(disk, preparedBytes: 0)),
        ("raw, preallocated file", disk => RunBare(disk, Writes * WriteBytes)),
        ("log, no preallocation", disk => RunLog(disk, Unprepared, _ => { })),
        ("log", disk => RunLog(disk, LogLimits.Default, _ => { })),
        ("log, recycled segments", disk => RunLog(disk, SmallSegments, log => log.Log.Compact(log.Log.Places.Last.Index))),
    ];

    public static Task RunAsync(BenchSettings settings)
    {
        foreach (var count in new[] { 1, 3 })
        {
            Console.WriteLine($"{count} writer(s), {settings.Rounds * Turns} passes of {Writes} {PayloadBytes}-byte writes, latency in µs");
            var times = Ways.ToDictionary(way => way.Name, _ => new List<double>());
            for (var turn = 0; turn < settings.Rounds * Turns; turn++)
            {
                foreach (var (name, run) in Ways)
                {
                    times[name].AddRange(RunAtOnce(count, run));
                }
            }

            foreach (var (name, _) in Ways)
            {
                Print(name, times[name], Figures.Median(times[Ways[0].Name]), Figures.Median(times[Ways[1].Name]));
            }
        }

        return Task.CompletedTask;
    }

    private static void Print(string name, List<double> times, double grown, double prepared)
    {
        var median = Figures.Median(times);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-25} median {median,6:F0}  p99 {Figures.Percentile(times, 0.99),6:F0}  p99.9 {Figures.Percentile(times, 0.999),6:F0}  "
            + $"ratio to raw: growing {median / grown:F2}  preallocated {median / prepared:F2}"));
    }

    private static IEnumerable<double> RunAtOnce(int count, Func<FolderDisk, List<double>> run)
    {
        var results = new List<double>[count];
        using var all = new Barrier(count);
        var threads = Enumerable.Range(0, count).Select(i => new Thread(() =>
        {
            using var folder = new TemporaryDirectory();
            using var disk = new FolderDisk(folder.Path);
            all.SignalAndWait();
            results[i] = run(disk);
            all.SignalAndWait();
        })).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return results.SelectMany(result => result);
    }

    private static List<double> RunBare(FolderDisk disk, int preparedBytes)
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

    private static List<double> RunLog(FolderDisk disk, LogLimits limits, Action<RecoveredLog> afterwards)
    {
        using var log = LogRecovery.Open(disk, new LogIdentity(1, 1), SnapshotContent.None, limits, TimeProvider.System);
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
