using System.Diagnostics;
using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Host.Entries;
using RedisLib.Resp;

namespace RaftNode.Tests.Raft.Host.Entries;

/// <summary>Tests that the effects of commands round-trip through Raft log entries.</summary>
public sealed class EntryTests
{
    private const long Time = 1_700_000_000_123;

    [Fact]
    public void Requests_round_trip_in_order_with_their_database_and_timestamp()
    {
        var writer = new EntryWriter();
        Assert.True(writer.IsEmpty);
        writer.Add(CreateEffects((0, "SET a 1"), (0, "DEL b"), (3, "INCR c")), Time);
        writer.Add(CreateEffects((3, "INCR d"), (0, "SET e 2")), Time);
        Assert.False(writer.IsEmpty);

        var payload = Assert.Single(writer.Seal(Time));

        Assert.Equal(["0 SET a 1", "0 DEL b", "3 INCR c", "3 INCR d", "0 SET e 2"], Read(payload, out var time));
        Assert.Equal(Time, time);
        writer.Clear();
        Assert.True(writer.IsEmpty);
    }

    [Fact]
    public void Atomic_effects_stay_in_one_entry_and_a_full_entry_starts_a_new_one()
    {
        var writer = new EntryWriter();
        var value = new string('x', 40_000);
        writer.Add(CreateEffects((0, $"SET a {value}"), (0, $"SET b {value}"), (0, $"SET c {value}")), Time);
        writer.Add(CreateEffects((0, "SET d 1")), Time);

        var payloads = writer.Seal(Time).ToArray();

        Assert.Equal(2, payloads.Length);
        Assert.Equal(3, Read(payloads[0], out _).Count);
        Assert.Equal(["0 SET d 1"], Read(payloads[1], out _));
    }

    [Fact]
    public void A_sealed_payload_is_not_modified_by_later_writes()
    {
        var writer = new EntryWriter();
        writer.Add(CreateEffects((0, "SET a 1")), Time);
        var first = writer.Seal(Time)[0];
        writer.Clear();
        writer.Add(CreateEffects((0, "SET b 2")), Time + 1);
        var second = writer.Seal(Time + 1)[0];

        Assert.Equal(["0 SET a 1"], Read(first, out _));
        Assert.Equal(["0 SET b 2"], Read(second, out _));
    }

    [Fact]
    public void A_truncated_payload_or_an_unknown_version_is_an_error()
    {
        var writer = new EntryWriter();
        writer.Add(CreateEffects((0, "SET a 1")), Time);
        var whole = writer.Seal(Time)[0].ToArray();
        var traced = EntryTraces.Insert(whole, [Trace]);

        Assert.Contains(
            "version 4, but this server supports versions up to 3",
            Assert.Throws<EntryException>(() => Read(new byte[] { 4, 0, 0, 0, 0, 0, 0, 0, 0 }, out _)).Message,
            StringComparison.Ordinal);
        for (var length = 0; length < whole.Length; length++)
        {
            if (length != EntryWriter.HeaderBytes)
            {
                Assert.Throws<EntryException>(() => Read(whole.AsMemory(0, length), out _));
            }
        }

        for (var length = 0; length < traced.Length; length++)
        {
            if (length != traced.Length - whole.Length + EntryWriter.HeaderBytes)
            {
                Assert.Throws<EntryException>(() => Read(traced.AsMemory(0, length), out _));
                Assert.Equal(
                    length >= traced.Length - whole.Length + EntryWriter.HeaderBytes, EntryTraces.HasTraces(traced.AsSpan(0, length)));
            }
        }
    }

    /// <summary>The entry format must not change, because it is stored in the log and read by nodes that run other versions.</summary>
    [Fact]
    public void The_entry_format_is_stable()
    {
        var writer = new EntryWriter();
        writer.Add(CreateEffects((3, "DEL b")), Time);
        writer.Add(CreateEffects((3, "DEL c")), Time);

        Assert.Equal("01" + "7B68E5CF8B010000" + TwoDelsHex, Convert.ToHexString(writer.Seal(Time)[0].Span));
    }

    /// <summary>
    /// Traced entries use format version 2, so a server that supports only version 1 reports an error instead of misreading them.
    /// </summary>
    [Fact]
    public void The_traced_entry_format_has_its_own_version_and_is_stable()
    {
        var writer = new EntryWriter();
        writer.Add(CreateEffects((3, "DEL b")), Time);
        writer.Add(InTrace(CreateEffects((3, "DEL c")), Trace), Time);

        Assert.Equal(
            "02" + "7B68E5CF8B010000" + "18000000" + "0AF7651916CD43DD8448EB211C80319C" + "B7AD6B7169203331" + TwoDelsHex,
            Convert.ToHexString(writer.Seal(Time)[0].Span));
    }

    [Fact]
    public void An_entry_stores_trace_contexts_separately_from_its_requests()
    {
        var other = new ActivityContext(
            ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded, isRemote: true);
        var writer = new EntryWriter();
        writer.Add(InTrace(CreateEffects((0, "SET a 1")), Trace), Time);
        writer.Add(CreateEffects((0, "SET b 1")), Time);
        writer.Add(InTrace(CreateEffects((0, "SET c 1")), other), Time);
        var traced = writer.Seal(Time)[0];
        writer.Clear();
        writer.Add(CreateEffects((0, "SET d 1")), Time);
        var plain = writer.Seal(Time)[0];

        Assert.True(EntryTraces.HasTraces(traced.Span));
        Assert.Equal([Trace, other], EntryTraces.Read(traced.Span));
        Assert.Equal(["0 SET a 1", "0 SET b 1", "0 SET c 1"], Read(traced, out _));
        Assert.False(EntryTraces.HasTraces(plain.Span));
    }

    /// <summary>Gets the hex encoding of two DEL requests for database 3.</summary>
    private static string TwoDelsHex { get; } =
        "03000000" + "28000000" + Convert.ToHexString("*2\r\n$3\r\nDEL\r\n$1\r\nb\r\n*2\r\n$3\r\nDEL\r\n$1\r\nc\r\n"u8);

    private static ActivityContext Trace { get; } = new(
        ActivityTraceId.CreateFromString("0af7651916cd43dd8448eb211c80319c"),
        ActivitySpanId.CreateFromString("b7ad6b7169203331"),
        ActivityTraceFlags.Recorded,
        isRemote: true);

    private static Effects InTrace(Effects effects, ActivityContext trace)
    {
        effects.Trace = trace;
        return effects;
    }

    private static Effects CreateEffects(params (int Database, string Request)[] requests)
    {
        var effects = new Effects();
        foreach (var (database, request) in requests)
        {
            var words = request.Split(' ');
            var target = effects.Begin(database);
            target.WriteArrayHeader(words.Length);
            foreach (var word in words)
            {
                target.WriteBulkString(word);
            }
        }

        return effects;
    }

    private static List<string> Read(ReadOnlyMemory<byte> payload, out long time)
    {
        var reader = new EntryReader();
        reader.Begin(payload);
        time = reader.Time;
        var requests = new List<string>();
        while (reader.TryRead(out var request))
        {
            requests.Add($"{reader.Database} {Text(request)}");
        }

        return requests;
    }

    private static string Text(RespRequest request) =>
        string.Join(' ', Enumerable.Range(0, request.Count).Select(index => Encoding.UTF8.GetString(request[index])));
}
