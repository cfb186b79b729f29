using RaftNode.Raft.Core.Membership;

namespace RaftNode.Tests.Raft.Core.Membership;

public sealed class HostAndPortTests
{
    [Theory]
    [InlineData("cache-1.example:6379", "cache-1.example", 6379)]
    [InlineData("[::1]:65535", "::1", 65535)]
    [InlineData("::1:1", "::1", 1)]
    public void An_address_is_read_with_or_without_brackets(string text, string host, int port) =>
        Assert.Equal(new HostAndPort(host, port), HostAndPort.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("6379")]
    [InlineData(":6379")]
    [InlineData("[]:6379")]
    [InlineData("host:")]
    [InlineData("host:0")]
    [InlineData("host:65536")]
    [InlineData("host:+1")]
    [InlineData("two words:1")]
    [InlineData("bell\a:1")]
    public void Another_text_is_no_address(string text) => Assert.Null(HostAndPort.Parse(text));

    [Fact]
    public void A_host_is_no_longer_than_a_name_in_DNS()
    {
        Assert.NotNull(HostAndPort.Parse($"{new string('a', 255)}:1"));
        Assert.Null(HostAndPort.Parse($"{new string('a', 256)}:1"));
    }

    [Fact]
    public void An_IPv6_address_is_written_in_brackets_but_for_replies_of_Redis() =>
        Assert.Equal(("[::1]:1", "::1:1"), (new HostAndPort("::1", 1).ToString(), new HostAndPort("::1", 1).Unbracketed));
}
