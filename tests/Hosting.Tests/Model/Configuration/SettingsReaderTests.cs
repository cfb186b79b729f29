using System.Net;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Model.Configuration;

namespace Hosting.Tests.Model.Configuration;

public sealed class SettingsReaderTests
{
    private const int Ports = 12;

    [Fact]
    public void Every_setting_is_read_from_configuration()
    {
        var settings = Read(
            ("Topologies:cache:Runtime", "process"),
            ("Topologies:cache:Image", "valkey/valkey"),
            ("Topologies:cache:Tag", "9"),
            ("Topologies:cache:Executable", "valkey-server"),
            ("Topologies:cache:FirstPort", "7000"),
            ("Topologies:cache:AnnounceAddress", "10.0.0.5"),
            ("Topologies:cache:DataDirectory", "data"),
            ("Topologies:cache:Configuration:maxmemory", "64mb"),
            ("Topologies:cache:DownAfterMilliseconds", "2500"),
            ("Topologies:cache:FailoverTimeoutMilliseconds", "6000"),
            ("Topologies:cache:ClusterNodeTimeoutMilliseconds", "3000"));
        Assert.Equal(RedisRuntime.Process, settings.Runtime);
        Assert.Equal(new ContainerImage("valkey/valkey", "9"), settings.Image);
        Assert.Equal("valkey-server", settings.Executable);
        Assert.Equal(7000, settings.FirstPort);
        Assert.Equal(IPAddress.Parse("10.0.0.5"), settings.AnnounceAddress);
        Assert.Equal("/apphost/data", settings.DataDirectory);
        Assert.Equal([new("maxmemory", "64mb")], settings.Configuration);
        Assert.Equal(TimeSpan.FromSeconds(2.5), settings.DownAfter);
        Assert.Equal(TimeSpan.FromSeconds(6), settings.FailoverTimeout);
        Assert.Equal(TimeSpan.FromSeconds(3), settings.ClusterNodeTimeout);
    }

    [Fact]
    public void A_default_applies_when_the_topology_does_not_set_a_value() => Assert.Equal(
        RedisRuntime.Container, Read(("Topologies:Defaults:Runtime", "Container"), ("Topologies:cache:FirstPort", "7000")).Runtime);

    [Fact]
    public void A_topology_setting_overrides_the_default() => Assert.Equal(
        RedisRuntime.Process, Read(("Topologies:Defaults:Runtime", "Container"), ("Topologies:cache:Runtime", "Process")).Runtime);

    [Fact]
    public void The_default_runtime_image_and_executable_do_not_apply_to_RaftNode()
    {
        var settings = new TopologySettings { Image = null, Executable = "RaftNode" };
        Reader(
            ("Topologies:Defaults:Runtime", "Container"),
            ("Topologies:Defaults:Image", "valkey/valkey"),
            ("Topologies:Defaults:Tag", "9"),
            ("Topologies:Defaults:Executable", "valkey-server"),
            ("Topologies:Defaults:AnnounceAddress", "10.0.0.5")).ReadInto(settings, "cache", Ports);
        Assert.Equal(RedisRuntime.Auto, settings.Runtime);
        Assert.Null(settings.Image);
        Assert.Equal("RaftNode", settings.Executable);
        Assert.Equal(IPAddress.Parse("10.0.0.5"), settings.AnnounceAddress);
    }

    [Fact]
    public void A_tag_without_an_image_is_rejected()
    {
        var thrown = Assert.Throws<DistributedApplicationException>(
            () => Reader(("Topologies:cache:Tag", "9")).ReadInto(new TopologySettings { Image = null }, "cache", Ports));
        Message.Names(thrown.Message, "Topologies:cache:Tag", "Topologies:cache:Image");
    }

    [Fact]
    public void The_default_data_directory_has_a_subdirectory_for_each_topology() => Assert.Equal(
        "/apphost/data/cache", Read(("Topologies:Defaults:DataDirectory", "data")).DataDirectory);

    [Fact]
    public void A_default_first_port_is_rejected()
    {
        var thrown = Assert.Throws<DistributedApplicationException>(() => Read(("Topologies:Defaults:FirstPort", "7000")));
        Assert.StartsWith("Topologies:Defaults:FirstPort:", thrown.Message);
        Assert.Contains("Topologies:cache:FirstPort", thrown.Message);
    }

    [Theory]
    [InlineData("Runtime", "docker", "Auto, Process, Container")]
    [InlineData("Runtime", "7", "Auto, Process, Container")]
    [InlineData("FirstPort", "0", "1 to 65524")]
    [InlineData("FirstPort", "65525", "1 to 65524")]
    [InlineData("FirstPort", "many", "1 to 65524")]
    [InlineData("AnnounceAddress", "my-machine", "IP address")]
    [InlineData("DownAfterMilliseconds", "-1", "not a number")]
    [InlineData("Pasword", "x", "unknown setting")]
    public void The_error_for_an_invalid_value_names_the_setting(string key, string value, string error)
    {
        var thrown = Assert.Throws<DistributedApplicationException>(() => Read(($"Topologies:cache:{key}", value)));
        Message.Names(thrown.Message, $"Topologies:cache:{key}", error);
    }

    [Fact]
    public void The_error_for_an_invalid_default_names_the_Defaults_section()
    {
        var thrown = Assert.Throws<DistributedApplicationException>(() => Read(("Topologies:Defaults:Runtime", "docker")));
        Assert.StartsWith("Topologies:Defaults:Runtime:", thrown.Message);
    }

    [Fact]
    public void A_Redis_setting_that_contains_a_line_break_is_rejected()
    {
        var thrown = Assert.Throws<DistributedApplicationException>(() =>
            Read(("Topologies:cache:Configuration:maxmemory", "1\nrequirepass x")));
        Assert.StartsWith("Topologies:cache:Configuration:maxmemory:", thrown.Message);
    }

    [Fact]
    public void An_empty_password_is_distinct_from_an_unset_password()
    {
        Assert.Equal(string.Empty, Reader(("Topologies:cache:Password", "")).ReadPassword());
        Assert.Null(Reader().ReadPassword());
    }

    private static TopologySettings Read(params (string Key, string Value)[] values)
    {
        var settings = new TopologySettings();
        Reader(values).ReadInto(settings, "cache", Ports);
        return settings;
    }

    private static SettingsReader Reader(params (string Key, string Value)[] values)
    {
        var configuration = new ConfigurationBuilder()
            .AddInMemoryCollection(values.Select(value => KeyValuePair.Create(value.Key, (string?)value.Value)))
            .Build();
        return new SettingsReader(
            configuration.GetSection("Topologies:cache"), configuration.GetSection("Topologies:Defaults"), "/apphost");
    }
}
