using System.Text;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Network.Faults.Callers;
using RedisTopologies.Hosting.Network.Protocol;
using RedisTopologies.Hosting.Network.Relay;

namespace Hosting.Tests.Network.Faults;

public sealed class NetworkFaultTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(200);
    private static readonly string?[] Parties = [null, "a", "b", "c"];

    [Fact]
    public void Each_fault_affects_exactly_its_links()
    {
        Assert.Equal("ab ac ba ca", AffectedLinks(new NetworkFault.Partition("a")));
        Assert.Equal("ac bc ca cb", AffectedLinks(new NetworkFault.Partition("a", "b")));
        Assert.Equal("ab", AffectedLinks(new NetworkFault.OneWayCut("a", "b")));
        Assert.Equal("ab ac", AffectedLinks(new NetworkFault.OneWayCut("a")));
        Assert.Equal("_a a_", AffectedLinks(new NetworkFault.ClientCut("a")));
        Assert.Equal("a_ ab ac", AffectedLinks(new NetworkFault.Latency("a", Delay)));
        Assert.Equal("ab", AffectedLinks(new NetworkFault.ReplicationLag("a", Delay)));
        Assert.Equal("_a a_ ab ac ba ca", AffectedLinks(new NetworkFault.BandwidthLimit("a", 1024)));
        Assert.Equal("_a", AffectedLinks(new NetworkFault.DropReply("a", "INCR")));
    }

    [Fact]
    public void Delays_add_up_and_the_lowest_bandwidth_limit_applies()
    {
        var rule = NetworkFault.GetRule(
            [
                new NetworkFault.Latency("a", Delay), new NetworkFault.BandwidthLimit("a", 2048), new NetworkFault.ClientCut("a"),
                new NetworkFault.ReplicationLag("a", Delay), new NetworkFault.BandwidthLimit("b", 4096),
            ],
            new Link("a", "b", CanReplicate: true));

        Assert.Equal((false, 2 * Delay, true, 2048), (rule.IsHeld, rule.Delay, rule.DiscardsOnClose, rule.Throttle!.BytesPerSecond));
    }

    [Fact]
    public void A_throttle_queues_transfers_and_does_not_save_up_idle_time()
    {
        var throttle = new Throttle(1000);

        Assert.Equal(5.0, throttle.Reserve(500, TimeSpan.FromSeconds(5)).TotalSeconds);
        Assert.Equal(5.5, throttle.Reserve(500, TimeSpan.FromSeconds(5)).TotalSeconds);
        Assert.Equal(9.0, throttle.Reserve(500, TimeSpan.FromSeconds(9)).TotalSeconds);
    }

    [Theory]
    [InlineData("*2|$4|incr|$1|k|", true)]
    [InlineData("tail of a value|*2|$3|GET|$1|*|*2|$4|INCR|$1", true)]
    [InlineData("*6|$9|RAFT.ONCE|$2|77|$1|2|$1|1|$4|INCR|$1|k|", true)]
    [InlineData("*2|$3|GET|$4|INCR|", false)]
    [InlineData("*3|$6|INCRBY|$1|k|$1|2|", false)]
    [InlineData("*2|$4|IN", false)]
    [InlineData("*3|$6|INCR", false)]
    [InlineData("*2..$4..INCR|", false)]
    [InlineData("*2|$-1|*2|$2147483647|*", false)]
    public void The_scanner_matches_only_command_names(string chunk, bool matches) => Assert.Equal(
        matches, RespRequests.ContainsCommand(Encoding.ASCII.GetBytes(chunk.Replace("|", "\r\n", StringComparison.Ordinal)), "INCR"));

    [Fact]
    public void The_output_of_lsof_and_netstat_is_parsed()
    {
        var lsof = PortableProcessLookup.ParseLsof(
            "p17\nf6\nn127.0.0.1:7000\nf9\nn127.0.0.1:50001->127.0.0.1:7001\np18\nn[::1]:5->[::1]:6");
        var netstat = PortableProcessLookup.ParseNetstat(
            "Aktive Verbindungen\r\n\r\n  TCP    127.0.0.1:50001   127.0.0.1:7001   HERGESTELLT   17\r\n"
            + "  TCP    [::1]:5   [::1]:6   TWO WORDS   18\r\n  UDP    0.0.0.0:5   *:*   19\r\n");

        foreach (var owners in new[] { lsof, netstat })
        {
            Assert.Equal(["17", "18"], [.. owners[(50001, 7001)], .. owners[(5, 6)], .. owners[(7001, 50001)]]);
        }
    }

    /// <summary>Lists the affected links as pairs of sender and receiver, with <c>_</c> for a client. Node c is a sentinel.</summary>
    private static string AffectedLinks(NetworkFault fault) => string.Join(
        ' ',
        from sender in Parties
        from receiver in Parties
        where fault.Affects(new Link(sender, receiver, CanReplicate: sender is "a" or "b" && receiver is "a" or "b"))
        select $"{sender ?? "_"}{receiver ?? "_"}");
}
