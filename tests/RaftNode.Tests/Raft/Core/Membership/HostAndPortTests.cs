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
    public void An_invalid_address_is_rejected(string text) => Assert.Null(HostAndPort.Parse(text));

    [Fact]
    public void A_host_name_is_limited_to_255_characters()
    {
        Assert.NotNull(HostAndPort.Parse($"{new string('a', 255)}:1"));
        Assert.Null(HostAndPort.Parse($"{new string('a', 256)}:1"));
    }

    [Fact]
    public void An_IPv6_address_is_formatted_with_brackets_except_in_Redis_replies() =>
        Assert.Equal(("[::1]:1", "::1:1"), (new HostAndPort("::1", 1).ToString(), new HostAndPort("::1", 1).Unbracketed));
}
