using RedisTopologies.Hosting.Drills.CommandLine;

namespace Hosting.Tests.Drills;

public sealed class CommandLineTests
{
    [Fact]
    public void Switches_need_no_value_and_repeated_lists_add_up()
    {
        var line = Parse("--max-errors 1% --drill cache --discover --requests /a?b=c --requests=/d?e=f --no-local-cache false");

        Assert.Equal("cache", line.Resource);
        Assert.Equal(new(Requests: "/a?b=c,/d?e=f", MaxErrors: "1%", Discover: "True", NoLocalCache: "false"), line.Arguments);
    }

    [Fact]
    public void The_arguments_of_the_AppHost_are_left_alone()
    {
        var line = Parse("--seed yes --drill Mode=ci --start-timeout 2m --Parameters:key a --environment Test --UseVolumes=false");

        Assert.Null(line.Resource);
        Assert.Equal(TimeSpan.FromMinutes(2), line.StartTimeout);
        Assert.Equal("--seed yes Mode=ci --Parameters:key a --environment Test --UseVolumes=false", string.Join(' ', line.HostArguments));
    }

    [Fact]
    public void Response_files_and_colons_have_no_special_meaning()
    {
        var line = Parse("@missing --jobs:count=3 --drill=cache --requests @shop.http --full-report");

        Assert.Equal(("cache", true), (line.Resource, line.HasFullReport));
        Assert.Equal(new(Requests: "@shop.http"), line.Arguments);
        Assert.Equal("@missing --jobs:count=3", string.Join(' ', line.HostArguments), ignoreCase: true);
    }

    [Fact]
    public void A_setting_that_follows_a_switch_is_restored_or_rejected()
    {
        Assert.Empty(Parse("--drill cache --Mode ci --discover").FindLostSettings());
        Assert.Equal([new("Parameters:key", "a")], Parse("--drill --Parameters:key a").FindLostSettings());
        Assert.Throws<DistributedApplicationException>(Parse("--drill cache --discover --Mode ci").FindLostSettings);
    }

    [Theory]
    [InlineData("--drill --max-latncy 1s", "'--max-latency'")]
    [InlineData("--max-eror=1% --drill", "'--max-errors'")]
    [InlineData("--latency-budget 1s --drill", "'--max-latency'")]
    [InlineData("--drill --MaxErrorRate 1%", "'--max-errors'")]
    [InlineData("--drill --max-latency:500ms", "'--max-latency'")]
    [InlineData("--drill cache max-errors=1%", "'--max-errors'")]
    [InlineData("--drill --p99 1s", "before --drill")]
    [InlineData("--drill --max-errors --discover", "needs a value")]
    [InlineData("--drill --max-errors=", "--max-errors")]
    [InlineData("--drill --max-errors= 1%", "needs a value")]
    [InlineData("--drill --max-errors", "--max-errors")]
    [InlineData("--drill --requests /a --requests", "--requests")]
    [InlineData("--drill --requests --Mode ci", "--requests needs a value")]
    [InlineData("--drill --yes=", "--yes accepts only true or false")]
    [InlineData("--yes=no --drill", "--yes accepts only true or false")]
    [InlineData("--drill --yes false --yes", "--yes can be specified only once")]
    [InlineData("--drill --max-errors 1% --max-errors 9%", "--max-errors")]
    [InlineData("--drill a --drill b", "only once")]
    [InlineData("--drill --scenarios outage failover", "commas")]
    [InlineData("--drill --max-errors 1", "percentage")]
    [InlineData("--drill --requests /a api:/b?c=d", "commas")]
    [InlineData("--drill --start-timeout 0s", "1s")]
    public void A_mistake_is_never_ignored(string arguments, string advice) =>
        Assert.Contains(advice, Assert.Throws<DistributedApplicationException>(() => Parse(arguments)).Message, StringComparison.Ordinal);

    private static DrillCommandLine Parse(string arguments) => DrillCommandLine.Parse(arguments.Split(' '));
}
