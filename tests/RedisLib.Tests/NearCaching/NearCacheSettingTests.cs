using Microsoft.Extensions.Configuration;

namespace RedisLib.Tests.NearCaching;

public sealed class NearCacheSettingTests
{
    [Theory]
    [InlineData("10000", 10_000, long.MaxValue)]
    [InlineData("\"16 mb\"\r\n", int.MaxValue, 16L << 20)]
    [InlineData("4Gi", int.MaxValue, 4L << 30)]
    [InlineData("True", int.MaxValue, 64L << 20)]
    public void The_limit_is_a_number_of_entries_or_a_size(string text, int entries, long bytes) =>
        Assert.Equal(new NearCacheOptions { MaxEntries = entries, MaxBytes = bytes }, Read(text));

    [Fact]
    public void Off_differs_from_unset() =>
        Assert.Equal((null, null, NearCacheOptions.Off, NearCacheOptions.Off), (Read(null), Read(""), Read("off"), Read("0")));

    [Theory]
    [InlineData("-1")]
    [InlineData("10k")]
    [InlineData("1.5GB")]
    [InlineData("3000000000")]
    [InlineData("99999999999999GB")]
    [InlineData("1000", "Redis:NearCache:MaxEntries")]
    public void An_invalid_limit_is_rejected_with_the_setting_name(string text, string key = "Redis:NearCache") => Assert.Contains(
        "Redis:NearCache", Assert.Throws<RedisConfigurationException>(() => Read(text, key)).Message, StringComparison.Ordinal);

    private static NearCacheOptions? Read(string? text, string key = "Redis:NearCache") => RedisSettings.Read(
        new ConfigurationBuilder().AddInMemoryCollection([new("ConnectionStrings:raft", "localhost:1"), new(key, text)]).Build(),
        "raft").NearCache;
}
