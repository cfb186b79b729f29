using System.Text;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

public sealed class LinkProtocolTests
{
    private const string Mark = ScriptedMaster.Id;

    [Theory]
    [InlineData("\n\n$7\r\nab\n0123")]
    [InlineData($"\n$EOF:{Mark}\r\nab\n0123{Mark}")]
    public void A_snapshot_and_the_following_stream_are_read_in_chunks_of_any_size(string snapshot)
    {
        string[] sent = [ScriptedMaster.Encode("PING"), ScriptedMaster.Encode("multi", "SET a b", "exec")];
        var bytes = Encoding.Latin1.GetBytes(snapshot + string.Concat(sent));
        for (var size = 1; size <= bytes.Length; size++)
        {
            using var file = new MemoryStream();
            var (input, units, isComplete) = (new MasterInput(), new List<string>(), false);
            var (transfer, reader) = (new SnapshotTransfer(file, default), new UnitReader(input));
            foreach (var chunk in bytes.Chunk(size))
            {
                chunk.CopyTo(input.Reserve());
                input.Advance(chunk.Length);
                isComplete = isComplete || transfer.TryComplete(input);
                while (isComplete && reader.Read() is { } unit)
                {
                    units.Add(Encoding.Latin1.GetString(unit.Bytes));
                }
            }

            Assert.Equal("ab\n0123"u8.ToArray(), file.ToArray());
            Assert.Equal(sent, units);
        }
    }

    [Fact]
    public void An_AUTH_error_does_not_contain_the_password()
    {
        var handshake = new MasterHandshake(new ReplicaSettings { Password = "secret" }, 1, position: null, isFailover: false);
        handshake.HandleReply("+PONG");

        var error = Assert.Throws<IOException>(() =>
            handshake.HandleReply("-ERR unknown command 'AUTH', with args beginning with: 'secret'"));

        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_requested_offset_is_acknowledged_immediately_and_other_offsets_periodically()
    {
        var reports = new AckScheduler();
        bool At(long offset, int milliseconds) => reports.TryReport(offset, TimeSpan.FromMilliseconds(milliseconds));

        reports.Request(20);

        Assert.Equal(
            [true, false, true, false, true, false, true],
            [At(9, 2000), At(9, 2000), At(20, 2000), At(30, 2000), At(30, 2100), At(30, 3000), At(30, 3100)]);
    }

    [Theory]
    [InlineData("replicaof localhost 0", "slaveof localhost 0")]
    [InlineData("replicaof NO ONE", "slaveof no one")]
    public void CONFIG_REWRITE_writes_the_master_as_redis_server_reads_it(string setting, string line)
    {
        var setup = ServerSetup.Read(new CommandLine(null, [(setting, "test")]));

        Assert.Equal([line], ConfigurationFile.Rewrite(["slaveof 127.0.0.1 0"], setup.Table.All));
    }
}
