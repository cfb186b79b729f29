using RaftNode.Raft.Core.Membership;

namespace RaftNode.Tests.Raft.Core.Membership;

public sealed class MemberSetCodecTests
{
    private static readonly MemberSet Three = MemberSet.Create(
        [
            new Member(3, new HostAndPort("::1", 7003), new HostAndPort("localhost", 6003), MemberRole.Learner),
            new Member(1, new HostAndPort("one", 7001), new HostAndPort("one", 6001), MemberRole.Voter),
            new Member(ulong.MaxValue, new HostAndPort("größe", 65535), new HostAndPort("", 0), MemberRole.Voter),
        ],
        [7, 5]);

    [Fact]
    public void A_membership_round_trips()
    {
        Assert.Equal(Three, MemberSetCodec.Decode(MemberSetCodec.Encode(Three)));
        Assert.Equal(MemberSet.Empty, MemberSetCodec.Decode(MemberSetCodec.Encode(MemberSet.Empty)));
    }

    [Fact]
    public void The_binary_format_is_stable()
    {
        var one = MemberSet.Create([new Member(1, new HostAndPort("a", 2), new HostAndPort("b", 3), MemberRole.Voter)], [9]);

        Assert.Equal(
            "010100010000000000000001010061020001006203000100" + "0900000000000000", Convert.ToHexString(MemberSetCodec.Encode(one)));
    }

    [Fact]
    public void Truncated_data_is_rejected_at_every_length()
    {
        var bytes = MemberSetCodec.Encode(Three);

        Assert.All(
            Enumerable.Range(0, bytes.Length),
            length => Assert.Throws<FormatException>(() => MemberSetCodec.Decode(bytes.AsSpan(0, length))));
    }

    [Fact]
    public void Corrupt_data_throws_only_FormatException()
    {
        var random = new Random(1);
        var good = MemberSetCodec.Encode(Three);
        for (var i = 0; i < 2000; i++)
        {
            var bytes = good.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var error = Record.Exception(() => MemberSetCodec.Decode(bytes));

            Assert.True(error is null or FormatException, $"{error}");
        }
    }

    [Theory]
    [InlineData("02", "version 2")]
    [InlineData("01FFFF", "more than 64")]
    [InlineData("010100010000000000000007", "unknown node role 7")]
    [InlineData("010000000000", "unexpected trailing bytes")]
    public void The_error_says_what_is_wrong(string bytes, string expected)
    {
        var error = Assert.Throws<FormatException>(() => MemberSetCodec.Decode(Convert.FromHexString(bytes)));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Encoding_rejects_an_address_that_could_not_be_decoded()
    {
        var longName = MemberSet.Create(
            [new Member(1, new HostAndPort(new string('a', 256), 1), new HostAndPort("b", 3), MemberRole.Voter)]);
        var port = MemberSet.Create([new Member(1, new HostAndPort("a", 65536), new HostAndPort("b", 3), MemberRole.Voter)]);

        Assert.Throws<ArgumentException>(() => MemberSetCodec.Encode(longName));
        Assert.Throws<ArgumentException>(() => MemberSetCodec.Encode(port));
    }
}
