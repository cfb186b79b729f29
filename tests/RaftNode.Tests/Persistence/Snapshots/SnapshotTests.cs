using System.Globalization;
using System.Text;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Store.Streams;
using RaftNode.Tests.Commands;
using static RaftNode.Tests.Persistence.Snapshots.SnapshotSteps;

namespace RaftNode.Tests.Persistence.Snapshots;

public sealed class SnapshotTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [NightlyData(3)]
    [NightlyData(4)]
    [Trait("Duration", "Long")]
    public void A_snapshot_captures_the_data_at_its_start_despite_concurrent_writes(int seed)
    {
        var random = new Random(seed);
        var requests = new RandomRequests(random, hasNewer: true);
        var runner = CreateRunner(seed);
        var max = 0;
        for (var round = 0; round < 400; round++)
        {
            RunSome(runner, requests, random, count: 40);
            var expected = DataSet.Describe(runner);
            max = Math.Max(max, expected.Count);
            var now = runner.State.Now;
            var snapshot = Begin(runner);
            var file = new MemoryStream();
            var output = new RdbOutput(file, hasChecksum: true);
            while (!snapshot.IsDone)
            {
                RunSome(runner, requests, random, count: random.Next(4));
                Advance(snapshot, output, steps: random.Next(5));
            }

            output.WriteChecksum();
            Assert.Equal(expected, LoadAndDescribe(file.ToArray(), now));
            Assert.Null(runner.State.Snapshot);
        }

        Assert.InRange(max, 10, int.MaxValue);
    }

    [Theory]
    [InlineData("hash", "HSET hash {0} {1}", "HDEL hash {0}")]
    [InlineData("set", "SADD set {0}", "SREM set {0}")]
    [InlineData("zset", "ZADD zset {1} {0}", "ZREM zset {0}")]
    [InlineData("stream", "XADD stream 1-* {0} {1}", "XDEL stream 1-{0}", "XTRIM stream MAXLEN {0}", "XTRIM stream MINID ~ 1-{0}")]
    [InlineData("list", "RPUSH list {1}", "LSET list 500 {0}", "LPOP list", "RPOP list", "LINSERT list BEFORE {0} {1}", "LTRIM list 1 -2")]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public void A_large_value_grows_shrinks_and_changes_while_it_is_written(string key, string add, params string[] changes)
    {
        var random = new Random(11);
        for (var round = 0; round < 12; round++)
        {
            var runner = CreateRunner(round);
            for (var i = 0; i < 1500; i++)
            {
                runner.Run(Format(add, i, random.Next(1000)));
            }

            var expected = DataSet.Describe(runner);
            var snapshot = Begin(runner);
            var file = new MemoryStream();
            var output = new RdbOutput(file, hasChecksum: true);
            // Alternate between growing and shrinking the value, so that its hash index is resized while the snapshot is scanning it.
            var isGrowing = false;
            for (var turn = 1; !snapshot.IsDone; turn++)
            {
                isGrowing ^= turn % 30 == 0;
                for (var i = random.Next(120); i > 0; i--)
                {
                    var template = isGrowing ? add : changes[random.Next(changes.Length)];
                    runner.Run(Format(template, random.Next(2000), random.Next(1000)));
                }

                Advance(snapshot, output, steps: random.Next(3));
            }

            output.WriteChecksum();
            Assert.Equal(expected, LoadAndDescribe(file.ToArray(), runner.State.Now));
            runner.Run($"DEL {key}");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Duration", "Long")]
    public void Pending_entries_can_be_added_changed_and_removed_during_a_snapshot(int seed)
    {
        // The placeholders are a group number, a consumer number and an entry number.
        string[] changes =
        [
            "XACK stream group{0} 1-{2}", "XREADGROUP GROUP group{0} consumer{1} COUNT 9 STREAMS stream >",
            "XREADGROUP GROUP group{0} consumer{1} COUNT 9 STREAMS stream 1-{2}", "XCLAIM stream group{0} consumer{1} 0 1-{2} FORCE",
            "XAUTOCLAIM stream group{0} consumer{1} 0 1-{2} COUNT 9", "XGROUP SETID stream group{0} 1-{2}", "XADD stream 1-* field value",
            "XDEL stream 1-{2}",
            "XNACK stream group{0} FAIL IDS 1 1-{2} FORCE", "XREADGROUP GROUP group{0} consumer{1} COUNT 2 CLAIM 0 STREAMS stream >",
            "XADD stream IDMP producer{0} {2} * field value", "XTRIM stream MINID 1-{2} ACKED", "XDELEX stream DELREF IDS 1 1-{2}",
            "XGROUP DELCONSUMER stream group{0} consumer{1}", "XGROUP DESTROY stream group{0}", "XGROUP CREATE stream group{0} 1-{2}",
        ];
        var random = new Random(seed);
        for (var round = 0; round < 40; round++)
        {
            var runner = CreateRunner(round);
            for (var i = 0; i < 200; i++)
            {
                runner.Run("XADD stream 1-* field value");
            }

            for (var group = 0; group < 3; group++)
            {
                runner.Run($"XGROUP CREATE stream group{group} 0");
                for (var i = 0; i < 20; i++)
                {
                    runner.Run($"XREADGROUP GROUP group{group} consumer{random.Next(5)} COUNT {random.Next(1, 9)} STREAMS stream >");
                }

                // Cycle through the three RDB stream types, one per iteration.
                runner.Run(round % 3 == 0 ? "XLEN stream" : $"XADD stream IDMP producer{group} 1 * field value");
                runner.Run(round % 3 < 2 ? "XLEN stream" : $"XNACK stream group{group} FAIL IDS 3 1-9 1-{random.Next(90)} 1-2");
            }

            var expected = DataSet.Describe(runner);
            var snapshot = Begin(runner);
            var file = new MemoryStream();
            var output = new RdbOutput(file, hasChecksum: true);
            while (!snapshot.IsDone)
            {
                for (var i = random.Next(3); i > 0; i--)
                {
                    // Favor the start of the list, so that groups and consumers are deleted less often than entries.
                    var template = changes[Math.Min(random.Next(changes.Length), random.Next(changes.Length))];
                    runner.State.Now++;
                    runner.Run(string.Format(CultureInfo.InvariantCulture, template, random.Next(3), random.Next(6), random.Next(250)));
                }

                Advance(snapshot, output, steps: random.Next(3));
            }

            output.WriteChecksum();
            Assert.Equal(expected, LoadAndDescribe(file.ToArray(), runner.State.Now));
            runner.Run("DEL stream");
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void A_million_pending_entries_are_written_incrementally()
    {
        const int Count = 1_000_000;
        const long MaxBytesPerStep = 1024 * 1024;
        var runner = new CommandRunner();
        runner.Run("XGROUP CREATE stream group 0 MKSTREAM");
        runner.Run("XGROUP CREATECONSUMER stream group consumer");
        var group = ((StreamValue)runner.State.Objects[runner.Databases[0].Find("stream"u8).ObjectNumber]).Groups.All[0];
        for (var i = 1; i <= Count; i++)
        {
            group.Deliver(group.AddPending(new StreamId((ulong)i, 0)), group.Consumers.All[0], runner.State.Now, deliveries: 1);
        }

        var snapshot = new Snapshot(runner.State, runner.Databases, new RdbSettings(), new SnapshotLimits(), [], () => new RdbBuffer());

        // Track the largest allocation per step. Writing all entries in one step would allocate memory for all of them.
        var max = 0L;
        while (!snapshot.IsDone)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            snapshot.Step();
            max = Math.Max(max, GC.GetAllocatedBytesForCurrentThread() - before);
            while (snapshot.TryTake(out _))
            {
                // Discard the output.
            }
        }

        Assert.InRange(max, 1, MaxBytesPerStep);
        runner.Run("FLUSHALL");
    }

    [Theory]
    [InlineData("HSET", true)]
    [InlineData("RPUSH", false)]
    public void A_value_with_a_few_large_elements_is_written_incrementally(string add, bool hasFields)
    {
        const int ElementBytes = 100_000;
        var runner = new CommandRunner();
        for (var i = 0; i < 15; i++)
        {
            byte[][] element = [Encoding.ASCII.GetBytes($"{i}"), new byte[ElementBytes]];
            runner.Run([Encoding.ASCII.GetBytes(add), "key"u8.ToArray(), .. hasFields ? element : element[1..]]);
        }

        var limits = new SnapshotLimits();
        var snapshot = new Snapshot(
            runner.State, runner.Databases, new RdbSettings { Compresses = false }, limits, [], () => new RdbBuffer());
        var chunks = new List<int>();
        var max = 0L;
        while (!snapshot.IsDone)
        {
            snapshot.Step();
            var step = 0L;
            while (snapshot.TryTake(out var chunk))
            {
                chunks.Add(chunk.Count);
                step += chunk.Count;
            }

            max = Math.Max(max, step);
        }

        // One step writes a whole hash bucket, which holds seven elements plus any that overflowed from other buckets.
        Assert.InRange(chunks.Sum(), 15 * ElementBytes, 16 * ElementBytes);
        Assert.InRange(chunks.Max(), ElementBytes, limits.ChunkBytes + (2 * ElementBytes));
        Assert.InRange(max, ElementBytes, 12 * ElementBytes);
    }

    [Fact]
    public void Snapshot_numbers_can_wrap_around()
    {
        var runner = CreateRunner(0);
        for (var i = 0; i < 20; i++)
        {
            runner.Run($"SET key{i} value{i}");
        }

        for (var aborted = 250; aborted < 260; aborted++)
        {
            for (var i = 0; i < aborted; i++)
            {
                var snapshot = Begin(runner);
                runner.Run($"SET key0 {i}");
                snapshot.Abort();
            }

            var expected = DataSet.Describe(runner);
            Assert.Equal(expected, LoadAndDescribe(Complete(Begin(runner)), runner.State.Now));
        }
    }

    [Fact]
    public void Only_one_snapshot_can_run_at_a_time()
    {
        var runner = CreateRunner(0);
        var snapshot = Begin(runner);

        Assert.Throws<InvalidOperationException>(() => Begin(runner));

        snapshot.Abort();
        Begin(runner).Abort();
    }

    private static void RunSome(CommandRunner runner, RandomRequests requests, Random random, int count)
    {
        for (; count > 0; count--)
        {
            runner.State.Now += random.Next(2);
            runner.Database = random.Next(4) == 0 ? random.Next(runner.Databases.Length) : 0;
            runner.Run(requests.Next());
        }

        runner.Database = 0;
    }

    private static byte[] Complete(Snapshot snapshot)
    {
        var file = new MemoryStream();
        var output = new RdbOutput(file, hasChecksum: true);
        while (!snapshot.IsDone)
        {
            Advance(snapshot, output, steps: 1);
        }

        output.WriteChecksum();
        return file.ToArray();
    }
}
