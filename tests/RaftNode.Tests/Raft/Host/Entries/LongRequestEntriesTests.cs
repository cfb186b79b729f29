using System.Diagnostics;
using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Host.Entries;
using RedisLib.Resp;

namespace RaftNode.Tests.Raft.Host.Entries;

/// <summary>
/// Tests that chunks sent in advance, plus the entry that references them, decode to the same requests as a single complete entry.
/// </summary>
public sealed class LongRequestEntriesTests
{
    private const long Time = 1_700_000_000_123;

    [Fact]
    [Trait("Duration", "Long")]
    public void Nodes_read_the_same_requests_whether_or_not_the_arguments_were_sent_in_chunks()
    {
        var named = 0;
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var requests = Enumerable.Range(0, random.Next(1, 5)).Select(_ => Request(random)).ToArray();
            var isOnce = random.Next(3) == 0 && requests[0].Count > 1;
            var changes = random.Next();
            var reader = new EntryReader();
            var expected = Read(reader, Entry(requests, sentAhead: null));

            foreach (var chunk in Chunks(requests, random.Next(1, 60)))
            {
                Assert.Empty(Read(reader, chunk));
            }

            var entry = Entry(requests, new ChunkedArguments(requests));
            named += entry.Length < Entry(requests, sentAhead: null).Length ? 1 : 0;
            Assert.Equal(expected, Read(reader, entry));
            Assert.Equal(expected, Read(reader, entry));

            ReadOnlyMemory<byte> Entry(RespRequest[] executed, ISentAhead? sentAhead) =>
                CreatePayload(isOnce ? [executed[0].From(1), .. executed[1..]] : executed, sentAhead, new Random(changes));
        }

        Assert.InRange(named, 1000, 2000);
    }

    [Fact]
    public void A_missing_chunk_or_a_reference_to_unsent_data_is_an_error()
    {
        RespRequest[] requests = [CreateRequest("SET", "key", new string('x', 100))];
        var chunks = Chunks(requests, 50).ToArray();
        var entry = CreatePayload(requests, new ChunkedArguments(requests), new Random(0));

        var reader = new EntryReader();
        Assert.Throws<EntryException>(() => Read(reader, entry));
        Read(reader, chunks[0]);
        Assert.Throws<EntryException>(() => Read(reader, entry));
        Assert.Throws<EntryException>(() => Read(reader, chunks[2]));
        Array.ForEach(chunks, chunk => Read(reader, chunk));
        Assert.Equal(["SET key " + new string('x', 100)], Read(reader, entry));
        Read(reader, EntryChunk.CreateEnd(Time));
        Assert.Throws<EntryException>(() => Read(reader, entry));
    }

    /// <summary>
    /// The members that SPOP removes aren't in any request. Searching all remaining requests for each member would take minutes.
    /// </summary>
    [Fact]
    public void Searching_for_arguments_that_were_not_sent_is_fast()
    {
        const int Count = 100_000;
        var sent = new ChunkedArguments([.. Enumerable.Repeat(CreateRequest("SPOP", "key"), Count)]);
        var member = new byte[36];
        var start = Stopwatch.GetTimestamp();

        for (var i = 0; i < Count; i++)
        {
            Assert.False(sent.TryFind(member, out _));
        }

        Assert.InRange(Stopwatch.GetElapsedTime(start).TotalSeconds, 0, 10);
    }

    /// <summary>A snapshot from the leader may arrive while a follower is still copying a long string from the log.</summary>
    [Fact]
    public void A_partially_read_entry_does_not_affect_the_next_request()
    {
        RespRequest[] left = [CreateRequest("SET", "key", new string('x', 100))];
        RespRequest[] next = [CreateRequest("SET", "other", new string('y', 100))];
        for (var seed = 0; seed < 20; seed++)
        {
            var reader = new EntryReader();
            Array.ForEach([.. Chunks(left, 50)], chunk => Read(reader, chunk));
            reader.Begin(CreatePayload(left, new ChunkedArguments(left), new Random(seed)));
            Assert.True(reader.TryRead(out _));

            Array.ForEach([.. Chunks(next, 1000)], chunk => Read(reader, chunk));

            Assert.Equal(
                ["SET other " + new string('y', 100)], Read(reader, CreatePayload(next, new ChunkedArguments(next), new Random(0))));
        }
    }

    /// <summary>The chunk format must not change, because it is stored in the log and read by nodes that run other versions.</summary>
    [Fact]
    public void The_formats_of_a_chunk_and_of_the_entry_that_references_it_are_stable()
    {
        RespRequest[] requests = [CreateRequest("SET", "key", "01234567")];

        Assert.Equal(
            "03" + "7B68E5CF8B010000" + "20000000" + "00000000" + Convert.ToHexString("$3\r\nSET\r\n$3\r\nkey\r\n$8\r\n01234567\r\n"u8),
            Convert.ToHexString(Assert.Single(Chunks(requests, 100)).Span));
        Assert.Equal(
            "01" + "7B68E5CF8B010000" + "00000000" + "FFFFFFFF" + "00000000" + "20000000" + "04000000" + "00000000"
                + Convert.ToHexString("*3\r\n"u8),
            Convert.ToHexString(CreatePayload(requests, new ChunkedArguments(requests), new Random(0)).Span));
        Assert.Equal("03" + "7B68E5CF8B010000" + "00000000" + "00000000", Convert.ToHexString(EntryChunk.CreateEnd(Time).Span));
    }

    /// <summary>
    /// Builds an entry payload the way command propagation does. Some requests are also propagated as a different command with the same
    /// arguments.
    /// </summary>
    private static ReadOnlyMemory<byte> CreatePayload(RespRequest[] requests, ISentAhead? sentAhead, Random random)
    {
        var follower = new Follower();
        var propagation = new Propagation();
        propagation.Subscribe(follower);
        if (sentAhead is not null)
        {
            propagation.SentAhead = sentAhead;
        }

        foreach (var request in requests)
        {
            propagation.Begin(database: 0);
            if (random.Next(3) == 0)
            {
                var other = propagation.Add(request.Count + 2);
                other.WriteBulkString("OTHER"u8);
                for (var i = 0; i < request.Count; i++)
                {
                    other.WriteBulkString(request[i]);
                }

                other.WriteBulkInteger(random.Next(10) == 0 ? 1 : long.MaxValue);
            }

            propagation.End(request);
        }

        propagation.Complete();
        return follower.Writer.Seal(Time)[0];
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Chunks(RespRequest[] requests, int length)
    {
        var total = (int)requests.Sum(request => RequestStream.GetLength(request, 0, request.Count));
        var stream = new RequestStream();
        for (var sent = 0; sent < total;)
        {
            var chunk = EntryChunk.Create(Time, total, sent, Math.Min(length, total - sent));
            sent += stream.Read(requests, chunk.AsSpan(EntryChunk.HeaderBytes));
            yield return chunk;
        }
    }

    private static List<string> Read(EntryReader reader, ReadOnlyMemory<byte> payload)
    {
        reader.Begin(payload);
        var requests = new List<string>();
        while (reader.TryRead(out var request))
        {
            requests.Add(string.Join(' ', Enumerable.Range(0, request.Count).Select(index => Encoding.ASCII.GetString(request[index]))));
        }

        return requests;
    }

    private static RespRequest Request(Random random) => CreateRequest(
        [$"C{random.Next(100)}", .. Enumerable.Range(0, random.Next(6))
            .Select(_ => new string((char)('a' + random.Next(26)), random.Next(4) == 0 ? random.Next(2000) : random.Next(20)))]);

    private static RespRequest CreateRequest(params string[] words)
    {
        var writer = new RespWriter();
        writer.WriteArrayHeader(words.Length);
        Array.ForEach(words, writer.WriteBulkString);
        var reader = new RespRequestReader();
        for (var bytes = writer.Written; !bytes.IsEmpty;)
        {
            var buffer = reader.GetBuffer();
            var count = Math.Min(buffer.Length, bytes.Length);
            bytes[..count].CopyTo(buffer);
            reader.Advance(count);
            bytes = bytes[count..];
        }

        Assert.True(reader.TryRead(out var request));
        return request;
    }

    private sealed class Follower : IEffectConsumer
    {
        public EntryWriter Writer { get; } = new();

        public void Consume(Effects effects) => Writer.Add(effects, Time);
    }
}
