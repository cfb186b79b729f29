using RedisLib.Administration;
using RedisLib.Modes;

namespace RedisLib.Tests.Modes;

public sealed class TopologyModesTests
{
    private const RedisMode Unknown = (RedisMode)99;

    [Fact]
    public void Every_mode_is_registered()
    {
        Assert.Equal(Enum.GetValues<RedisMode>(), TopologyModes.All.Select(mode => mode.Mode));
        Assert.All(Enum.GetValues<RedisMode>(), mode => Assert.Equal(mode, TopologyModes.Get(mode).Mode));
    }

    [Fact]
    public void Parsing_a_connection_string_rejects_an_unknown_mode() => Assert.Equal(
        "Redis:Mode", Assert.Throws<RedisConfigurationException>(() => RedisConnectionString.Parse(Unknown, "localhost")).Setting);

    [Fact]
    public void Creating_a_connection_rejects_an_unknown_mode() => Assert.Equal(
        "Redis:Mode", Assert.Throws<RedisConfigurationException>(() =>
            RedisConnection.Create(new() { Mode = Unknown, Endpoints = [new("h", 1)] })).Setting);

    [Fact]
    public void Creating_an_administrator_rejects_an_unknown_mode() => Assert.Equal(
        "Mode", Assert.Throws<RedisConfigurationException>(() =>
            TopologyAdministrator.Create(new() { Mode = Unknown, DataNodes = [new(new("h", 1))] })).Setting);

    [Fact]
    public void An_unknown_mode_has_no_name() => Assert.Throws<ArgumentOutOfRangeException>(() => ModeNames.Of(Unknown));
}
