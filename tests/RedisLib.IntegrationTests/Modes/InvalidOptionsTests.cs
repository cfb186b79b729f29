namespace RedisLib.IntegrationTests.Modes;

/// <summary>Verifies that invalid options are rejected when the connection is created, rather than on each call.</summary>
public sealed class InvalidOptionsTests
{
    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Theory]
    [MemberData(nameof(Modes))]
    public void Invalid_endpoints_are_rejected(RedisMode mode)
    {
        var valid = ValidOptions(mode);
        IReadOnlyList<RedisEndpoint>[] lists =
            [[], [new("", 6379)], [new(" ", 6379)], [valid.Endpoints[0], new("127.0.0.1", 0)], [new("127.0.0.1", 65_536)]];

        Assert.All(lists, endpoints => Assert.Equal("Redis:ConnectionString", GetRejectedSetting(valid with { Endpoints = endpoints })));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Invalid_timeouts_are_rejected(RedisMode mode)
    {
        var valid = ValidOptions(mode);
        TimeSpan[] times = [TimeSpan.FromMilliseconds(-5), TimeSpan.Zero, Timeout.InfiniteTimeSpan, TimeSpan.FromDays(2)];

        Assert.All(times, time => Assert.Equal("Redis:ConnectTimeout", GetRejectedSetting(valid with { ConnectTimeout = time })));
        Assert.All(times, time => Assert.Equal("Redis:CommandTimeout", GetRejectedSetting(valid with { CommandTimeout = time })));
        Assert.All(times, time => Assert.Equal("Redis:OperationTimeout", GetRejectedSetting(valid with { OperationTimeout = time })));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void A_user_without_a_password_is_rejected(RedisMode mode) =>
        Assert.Equal("Redis:Password", GetRejectedSetting(ValidOptions(mode) with { User = "user" }));

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData(" ")]
    public void Sentinel_mode_without_a_service_name_is_rejected(string? serviceName) =>
        Assert.Equal("Redis:ServiceName", GetRejectedSetting(ValidOptions(RedisMode.Sentinel) with { ServiceName = serviceName }));

    [Fact]
    public void An_undefined_mode_is_rejected() => Assert.Equal("Redis:Mode", GetRejectedSetting(ValidOptions((RedisMode)99)));

    private static RedisOptions ValidOptions(RedisMode mode) =>
        new() { Mode = mode, Endpoints = [new("127.0.0.1", 6379)], ServiceName = "mymaster" };

    private static string GetRejectedSetting(RedisOptions options) =>
        Assert.Throws<RedisConfigurationException>(() => RedisConnection.Create(options)).Setting;
}
