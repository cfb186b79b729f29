using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Tests.Store.Streams;

[Collection(NonParallelCollection.Name)]
public sealed class StreamValueTests
{
    private readonly StoreSettings _settings = new() { StreamNodeMaxEntries = 7 };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_stream_matches_a_SortedList_under_random_operations(int seed)
    {
        var used = Heap.UsedBytes;
        var random = new Random(seed);
        var stream = new StreamValue();
        var model = new SortedList<StreamId, string>();
        for (var i = 0; i < 5000; i++)
        {
            Change(stream, model, random);
            var first = new StreamId((ulong)random.Next(i + 1), 0);
            var last = first with { Milliseconds = first.Milliseconds + (ulong)random.Next(60) };
            var isReverse = random.Next(2) == 0;
            var expected = model.Where(entry => entry.Key >= first && entry.Key <= last).Select(entry => $"{entry.Key} {entry.Value}");

            Assert.Equal(isReverse ? expected.Reverse() : expected, Read(stream.CreateCursor(first, last, isReverse)));
            Assert.Equal(model.Count, stream.Length);
            Assert.Equal(model.Keys.FirstOrDefault(), stream.FirstId);
            Assert.Equal(model.Keys.LastOrDefault(), stream.LastPresentId());
            AssertCount(stream.CreateCursor(first, last, isReverse), expected.Count(), limit: random.Next(1, 80));
        }

        Assert.InRange(stream.Nodes.Count, 2, int.MaxValue);
        stream.Free();
        Assert.Equal(used, Heap.UsedBytes);
    }

    [Fact]
    public void A_copy_is_independent_and_includes_the_consumer_groups()
    {
        var stream = new StreamValue();
        Add(stream, 1, ["a", "1"]);
        var group = new StreamGroup("g"u8.ToArray(), StreamId.Zero, entriesRead: 0);
        stream.Groups.TryAdd(group);
        group.Deliver(group.AddPending(new StreamId(1, 0)), group.TryAddConsumer("c"u8, seenAt: 5)!, deliveredAt: 6, deliveries: 1);

        var copy = (StreamValue)stream.Copy();
        stream.Delete(new StreamId(1, 0));
        group.Remove(group.Consumers.All[0]);

        Assert.Equal(["1-0 a=1"], Read(copy.CreateCursor()));
        var copied = copy.Groups.Find("g"u8)!;
        Assert.Equal("c"u8, copied.GetOwner(copied.Pending.Find(new StreamId(1, 0)))!.Name);
        Assert.Equal(0, group.Pending.Count);
        copy.Free();
        stream.Free();
    }

    [Fact]
    public void Stream_IDs_have_a_successor_and_predecessor_except_at_the_limits()
    {
        Assert.True(new StreamId(1, ulong.MaxValue).TryNext(out var next));
        Assert.Equal(new StreamId(2, 0), next);
        Assert.True(next.TryPrevious(out next));
        Assert.Equal(new StreamId(1, ulong.MaxValue), next);
        Assert.False(StreamId.Last.TryNext(out _));
        Assert.False(StreamId.Zero.TryPrevious(out _));
    }

    private void Change(StreamValue stream, SortedList<StreamId, string> model, Random random)
    {
        switch (random.Next(20))
        {
            case < 15:
                var milliseconds = stream.LastId.Milliseconds + (ulong)random.Next(1, 3);
                string[] fields = random.Next(5) == 0
                    ? ["x", $"{random.Next(1000)}"]
                    : ["a", $"{random.Next(100_000)}", "b", new string('b', random.Next(20))];
                Add(stream, milliseconds, fields);
                model.Add(stream.LastId, string.Join(' ', fields.Chunk(2).Select(pair => $"{pair[0]}={pair[1]}")));
                break;
            case < 19 when model.Count > 0:
                var id = model.Keys[random.Next(model.Count)];
                Assert.True(stream.Delete(id));
                Assert.False(stream.Delete(id));
                model.Remove(id);
                break;
            default:
                var kept = Math.Max(0, model.Count - random.Next(12));
                var removed = stream.Trim(new StreamTrim(kept, default, IsApproximate: false, Limit: 0));
                Assert.Equal(model.Count - kept, removed);
                while (model.Count > kept)
                {
                    model.RemoveAt(0);
                }

                break;
        }
    }

    private void Add(StreamValue stream, ulong milliseconds, string[] fields) =>
        Assert.True(stream.TryAdd(new StreamId(milliseconds, 0), new Fields(fields), _settings));

    private static void AssertCount(StreamCursor cursor, int count, int limit)
    {
        if (cursor.MoveNext())
        {
            Assert.Equal(Math.Min(count, limit), cursor.CountUpTo(limit));
        }
        else
        {
            Assert.Equal(0, count);
        }
    }

    private static List<string> Read(StreamCursor cursor)
    {
        var read = new List<string>();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        while (cursor.MoveNext())
        {
            var text = new StringBuilder($"{cursor.Id}");
            for (var i = 0; i < cursor.FieldCount; i++)
            {
                cursor.ReadField(out var field, out var value);
                text.Append(' ').Append(Encoding.ASCII.GetString(field.Text(scratch))).Append('=')
                    .Append(Encoding.ASCII.GetString(value.Text(scratch)));
            }

            read.Add(text.ToString());
        }

        return read;
    }

    private readonly struct Fields(string[] words) : IFieldSource
    {
        public int FieldCount => words.Length / 2;

        public ReadOnlySpan<byte> this[int index] => Encoding.ASCII.GetBytes(words[index]);
    }
}
