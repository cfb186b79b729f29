using RaftNode.Persistence.Rdb;
using RaftNode.Store.Memory;
using RaftNode.Tests.Commands;
using static RaftNode.Tests.Persistence.Snapshots.SnapshotSteps;

namespace RaftNode.Tests.Persistence.Snapshots;

/// <summary>
/// Tests values that are deleted before a running snapshot has written them. The snapshot must keep each value until it is written, and
/// then free it.
/// </summary>
[Collection(NonParallelCollection.Name)]
[Trait("Duration", "Long")]
public sealed class RemovedValueTests
{
    [Theory]
    [InlineData("DEL {0}")]
    [InlineData("SET {0} other")]
    [InlineData("RENAME {0} other")]
    [InlineData("MOVE {0} 1")]
    [InlineData("COPY {0} other", "DEL {0}")]
    [InlineData("FLUSHDB")]
    [InlineData("FLUSHALL")]
    [InlineData("SWAPDB 0 1", "FLUSHDB")]
    [InlineData("SWAPDB 0 1", "SWAPDB 1 2", "SET new value", "FLUSHALL")]
    [InlineData("PEXPIREAT {0} 1", "GET {0}")]
    [InlineData("XGROUP DESTROY stream group")]
    [InlineData("XGROUP DESTROY stream group", "DEL {0}")]
    [InlineData("XGROUP DELCONSUMER stream group consumer")]
    [InlineData("MOVE {0} 1", "SWAPDB 0 1", "FLUSHDB")]
    [InlineData("MOVE {0} 1", "SWAPDB 0 1", "MOVE {0} 2", "SWAPDB 0 2", "FLUSHDB", "FLUSHALL")]
    public void A_large_value_deleted_during_a_snapshot_is_written_and_then_freed(params string[] requests)
    {
        var usesKey = Array.Exists(requests, request => request.Contains("{0}", StringComparison.Ordinal));
        foreach (var key in (string[])(usesKey ? ["hash", "set", "zset", "list", "stream"] : [""]))
        {
            var wasDone = false;
            for (var steps = 0; !wasDone; steps++)
            {
                Assert.Equal(0, MeasureLeak(key, requests, steps, isAborted: false, out wasDone));
                Assert.Equal(0, MeasureLeak(key, requests, steps, isAborted: true, out _));
            }
        }
    }

    /// <summary>
    /// Advances a snapshot by the given number of steps, runs the requests, and then finishes or aborts the snapshot. Returns the number of
    /// bytes leaked.
    /// </summary>
    private static long MeasureLeak(string key, string[] requests, int steps, bool isAborted, out bool wasDone)
    {
        var runner = CreateRunner(0);
        runner.Run("FLUSHALL");
        var before = Heap.UsedBytes;
        for (var i = 0; i < 30; i++)
        {
            runner.Run($"HSET hash {i} {i}");
            runner.Run($"SADD set m{i}");
            runner.Run($"ZADD zset {i} {i}");
            runner.Run($"RPUSH list {i}");
            runner.Run($"XADD stream 1-* {i} {i}");
            runner.Run($"SET key{i} {i}");
        }

        runner.Run("XGROUP CREATE stream group 0");
        runner.Run("XREADGROUP GROUP group consumer STREAMS stream >");
        var expected = DataSet.Describe(runner);
        var snapshot = Begin(runner);
        var file = new MemoryStream();
        var output = new RdbOutput(file, hasChecksum: true);
        Advance(snapshot, output, steps);
        wasDone = snapshot.IsDone;
        foreach (var request in requests)
        {
            runner.Run(Format(request, key, 0));
        }

        if (isAborted)
        {
            snapshot.Abort();
        }
        else
        {
            while (!snapshot.IsDone)
            {
                Advance(snapshot, output, steps: 1);
            }

            output.WriteChecksum();
        }

        runner.Run("FLUSHALL");
        var leaked = Heap.UsedBytes - before;
        if (!isAborted)
        {
            Assert.Equal(expected, LoadAndDescribe(file.ToArray(), runner.State.Now));
        }

        return leaked;
    }
}
