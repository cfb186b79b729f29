using RaftNode.Raft.Core.Membership;

namespace RaftNode.Tests.Raft.Core.Membership;

public sealed class MemberSetCodecTests
{
    private static readonly MemberSet Three = MemberSet.Of(
        [
            new Member(3, new HostAndPort("::1", 7003), new HostAndPort("localhost", 6003), MemberRole.Learner),
            new Member(1, new HostAndPort("one", 7001), new HostAndPort("one", 6001), MemberRole.Voter),
            new Member(ulong.MaxValue, new HostAndPort("größe", 65535), new HostAndPort("", 0), MemberRole.Voter),
        ],
        [7, 5]);

    [Fact]
    public void Members_come_back_as_they_were_written()
    {
        Assert.Equal(Three, MemberSetCodec.Decode(MemberSetCodec.Encode(Three)));
        Assert.Equal(MemberSet.Empty, MemberSetCodec.Decode(MemberSetCodec.Encode(MemberSet.Empty)));
    }

    [Fact]
    public void The_bytes_never_change()
    {
        var one = MemberSet.Of([new Member(1, new HostAndPort("a", 2), new HostAndPort("b", 3), MemberRole.Voter)], [9]);

        Assert.Equal("010100010000000000000001010061020001006203000100" + "0900000000000000", Convert.ToHexString(MemberSetCodec.Encode(one)));
    }

    [Fact]
    public void Bytes_that_are_cut_off_are_refused_wherever()
    {
        var bytes = MemberSetCodec.Encode(Three);

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Throws<FormatException>(() => MemberSetCodec.Decode(bytes.AsSpan(0, length))));
    }

    [Fact]
    public void Garbage_gives_a_clear_error_and_never_another()
    {
        var random = new Random(1);
        var good = MemberSetCodec.Encode(Three);
        for (var i = 0; i < 2000; i++)
        {
            var bytes = good.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var problem = Record.Exception(() => MemberSetCodec.Decode(bytes));

            Assert.True(problem is null or FormatException, $"{problem}");
        }
    }

    [Theory]
    [InlineData("02", "version 2")]
    [InlineData("01FFFF", "more than 64")]
    [InlineData("010100010000000000000007", "unknown node role 7")]
    [InlineData("010000000000", "unexpected trailing bytes")]
    public void The_error_says_what_is_wrong(string bytes, string expected)
    {
        var problem = Assert.Throws<FormatException>(() => MemberSetCodec.Decode(Convert.FromHexString(bytes)));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_that_could_not_be_read_again_is_not_written()
    {
        var longName = MemberSet.Of([new Member(1, new HostAndPort(new string('a', 256), 1), new HostAndPort("b", 3), MemberRole.Voter)]);
        var port = MemberSet.Of([new Member(1, new HostAndPort("a", 65536), new HostAndPort("b", 3), MemberRole.Voter)]);

        Assert.Throws<ArgumentException>(() => MemberSetCodec.Encode(longName));
        Assert.Throws<ArgumentException>(() => MemberSetCodec.Encode(port));
    }
}
