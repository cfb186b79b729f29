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
    public void An_invalid_migration_target_is_rejected_at_startup(string mode, string setting, string value, string expected)
    {
        var error = Assert.Throws<RedisConfigurationException>(() => Read(mode, setting, value));

        Assert.Equal(setting, error.Setting);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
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
