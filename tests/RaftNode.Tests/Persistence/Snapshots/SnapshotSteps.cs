using System.Globalization;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Persistence.Snapshots;

/// <summary>Helpers that take a snapshot one step at a time and load the result.</summary>
internal static class SnapshotSteps
{
    /// <summary>Snapshot limits so small that almost every value is written incrementally.</summary>
    public static readonly SnapshotLimits Tiny = new() { ElementsPerStep = 3, NodesPerStep = 1, StringBytesPerStep = 60, ChunkBytes = 50 };

    public static CommandRunner CreateRunner(int seed)
    {
        var runner = new CommandRunner(seed);
        runner.Settings.HashMaxListpackEntries = 2;
        runner.Settings.SetMaxIntsetEntries = 2;
        runner.Settings.ZsetMaxListpackEntries = 2;
        runner.Settings.ListMaxListpackSize = 2;
        return runner;
    }

    public static Snapshot Begin(CommandRunner runner) =>
        new(runner.State, runner.Databases, new RdbSettings(), Tiny, [("redis-ver", "7.0.15")], () => new RdbBuffer());

    public static void Advance(Snapshot snapshot, RdbOutput output, int steps)
    {
        for (; steps > 0 && !snapshot.IsDone; steps--)
        {
            snapshot.Step();
        }

        while (snapshot.TryTake(out var chunk))
        {
            output.Write(chunk);
        }
    }

    public static string Format(string template, object first, object second) =>
        string.Format(CultureInfo.InvariantCulture, template, first, second);

    public static IReadOnlyList<string> LoadAndDescribe(byte[] file, long now)
    {
        var target = new CommandRunner { State = { Now = now } };
        new RdbLoader(new MemoryStream(file), target.Databases, target.State, target.Settings, new RdbSettings()).LoadAll();
        var read = DataSet.Describe(target);
        target.Run("FLUSHALL");
        return read;
    }
}
