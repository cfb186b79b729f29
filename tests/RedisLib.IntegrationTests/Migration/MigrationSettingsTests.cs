using Microsoft.Extensions.Configuration;

namespace RedisLib.IntegrationTests.Migration;

public sealed class MigrationSettingsTests
{
    [Fact]
    public void The_target_is_a_connection_with_its_own_mode_and_password()
    {
        var target = Read("master-replica", "Redis:cache:MigrationTarget", "raft").MigrationTarget!;

        Assert.Equal((RedisMode.Raft, "secret"), (target.Mode, target.Password));
    }

    [Theory]
    [InlineData("cluster", "Redis:cache:MigrationTarget", "raft", "each shard")]
    [InlineData("sentinel", "Redis:cache:MigrationTarget", "raft", "SENTINEL REMOVE")]
    [InlineData("raft", "Redis:cache:MigrationTarget", "new:1,password=secret", "name of an entry")]
    [InlineData("raft", "Redis:MigrationTarget", "raft", "Redis:cache:MigrationTarget")]
    public void A_wrong_target_is_refused_at_the_start(string mode, string setting, string value, string words)
    {
        var refusal = Assert.Throws<RedisConfigurationException>(() => Read(mode, setting, value));

        Assert.Equal(setting, refusal.Setting);
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    private static RedisOptions Read(string mode, string setting, string value) => RedisSettings.Read(
        new ConfigurationBuilder().AddInMemoryCollection(
        [
            new("ConnectionStrings:cache", "old:1,serviceName=main"),
            new("ConnectionStrings:raft", "new:1,password=secret"),
            new("Redis:cache:Mode", mode),
            new(setting, value),
        ]).Build(),
        "cache");
}
