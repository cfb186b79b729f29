using System.Net.Sockets;
using System.Text;
using TestServers;

namespace RaftNode.Tests.Server.Sessions;

/// <summary>
/// Tests that a large string is sent in chunks and that the reply contains the value as it was when the request was executed.
/// </summary>
public sealed class StreamedReplyTests
{
    /// <summary>The size of the value, in bytes. It is far more than the socket buffers can hold when the client isn't reading.</summary>
    private const int LongBytes = 48 << 20;

    private static readonly byte[] Value = [.. Enumerable.Range(0, LongBytes).Select(static i => (byte)((i * 31) + (i >> 12)))];

    [Theory]
    [InlineData("SET long short", "short")]
    [InlineData("SETRANGE long 50331640 changed", null)]
    [InlineData("APPEND long more", null)]
    [InlineData("SETRANGE long 60000000 x", null)]
    [InlineData("DEL long", "")]
    [InlineData("PEXPIRE long 1", "")]
    [InlineData("RENAME long other", "")]
    [InlineData("FLUSHALL", "")]
    [InlineData("SWAPDB 0 1", "")]
    [InlineData("BGSAVE", null)]
    public void Changing_the_key_does_not_affect_a_reply_in_progress(string change, string? expected)
    {
        using var server = new InProcessServer();
        using var reader = Connect(server.Port);
        using var writer = new ByteConnection(server.Port);
        Set(reader, "long");
        reader.GetStream().Write("GET long\r\nPING\r\n"u8);
        WaitForFirstByte(reader);

        Assert.DoesNotContain("ERR", writer.Execute(change), StringComparison.Ordinal);

        Assert.True(Read(reader, $"${LongBytes}\r\n".Length + LongBytes + "\r\n".Length).AsSpan($"${LongBytes}\r\n".Length, LongBytes)
            .SequenceEqual(Value));
        Assert.Equal("+PONG\r\n", Encoding.ASCII.GetString(Read(reader, "+PONG\r\n".Length)));
        if (expected is not null)
        {
            Assert.Equal(expected.Length == 0 ? "$-1\r\n" : $"${expected.Length}\r\n{expected}\r\n", writer.Execute("GET long"));
        }
    }

    [Fact]
    public void Overwriting_with_a_value_of_the_same_length_does_not_corrupt_a_reply_in_progress()
    {
        using var server = new InProcessServer();
        using var reader = Connect(server.Port);
        using var writer = Connect(server.Port);
        Set(reader, "long");
        reader.GetStream().Write("GET long\r\n"u8);
        WaitForFirstByte(reader);
        var other = Value.AsSpan().ToArray();
        other.AsSpan().Reverse();

        Set(writer, "long", other);

        Assert.True(Read(reader, $"${LongBytes}\r\n".Length + LongBytes).AsSpan($"${LongBytes}\r\n".Length).SequenceEqual(Value));
        writer.GetStream().Write("GET long\r\n"u8);
        Assert.True(Read(writer, $"${LongBytes}\r\n".Length + LongBytes).AsSpan($"${LongBytes}\r\n".Length).SequenceEqual(other));
    }

    [Fact]
    public void A_published_message_is_sent_after_the_reply_in_progress()
    {
        using var server = new InProcessServer("client-output-buffer-limit pubsub 0 0 0");
        using var reader = Connect(server.Port);
        using var writer = new ByteConnection(server.Port);
        Set(reader, "long");
        reader.GetStream().Write("HELLO 3\r\nSUBSCRIBE channel\r\n"u8);
        ReadUntil(reader, "channel\r\n:1\r\n");
        reader.GetStream().Write("GET long\r\n"u8);
        WaitForFirstByte(reader);

        Assert.Equal(":1\r\n", writer.Execute("PUBLISH channel hello"));

        Assert.True(Read(reader, $"${LongBytes}\r\n".Length + LongBytes).AsSpan($"${LongBytes}\r\n".Length).SequenceEqual(Value));
        Assert.Equal("\r\n>3\r\n", Encoding.ASCII.GetString(Read(reader, "\r\n>3\r\n".Length)));
    }

    [Fact]
    public async Task The_memory_of_a_deleted_value_is_freed_when_its_reader_disconnects()
    {
        await using var server = await InProcess.StartAsync();
        using var writer = new ByteConnection(server.Endpoint.Port);
        using (var reader = Connect(server.Endpoint.Port))
        {
            Set(reader, "long");
            reader.GetStream().Write("GET long\r\n"u8);
            WaitForFirstByte(reader);
            writer.Execute("DEL long");
        }

        await Eventually.Is(() => Task.FromResult(UsedBytes(writer) < LongBytes));
    }

    /// <summary>Returns the server's memory usage, in bytes, after MEMORY PURGE has collected the garbage left by requests.</summary>
    private static long UsedBytes(ByteConnection connection) =>
        long.Parse(
            connection.Execute("MEMORY PURGE", "INFO memory").Split("used_memory:")[1].Split('\r')[0],
            System.Globalization.CultureInfo.InvariantCulture);

    private static TcpClient Connect(int port) => new("127.0.0.1", port) { NoDelay = true, ReceiveTimeout = 60_000 };

    private static void Set(TcpClient client, string key, byte[]? value = null)
    {
        client.GetStream().Write(Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n${key.Length}\r\n{key}\r\n${LongBytes}\r\n"));
        client.GetStream().Write(value ?? Value);
        client.GetStream().Write("\r\n"u8);
        Assert.Equal("+OK\r\n", Encoding.ASCII.GetString(Read(client, "+OK\r\n".Length)));
    }

    /// <summary>Waits until the first byte of the reply has arrived.</summary>
    private static void WaitForFirstByte(TcpClient client) =>
        Assert.True(client.Client.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectRead));

    private static void ReadUntil(TcpClient client, string end)
    {
        for (var text = ""; !text.EndsWith(end, StringComparison.Ordinal);)
        {
            text += (char)client.GetStream().ReadByte();
        }
    }

    private static byte[] Read(TcpClient client, int bytes)
    {
        var received = new byte[bytes];
        client.GetStream().ReadExactly(received);
        return received;
    }
}
