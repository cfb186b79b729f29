using RedisLib.Administration;
using RedisLib.Administration.Migration;
using TestServers;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>
/// Verifies that the target doesn't save the source's password in its configuration file, although it needs the password while replicating.
/// </summary>
public sealed class LinkCredentialTests
{
    private const string SourcePassword = "source-secret";
    private const string TargetPassword = "target-secret";

    [Fact]
    public async Task Recovery_saves_the_masterauth_that_the_target_had_before_the_migration()
    {
        await using var source = await StartWithAsync(SourcePassword);
        await using var target = await StartWithAsync(TargetPassword);
        await using var toTarget = new TcpProxy(target.Endpoint);
        await using var migration = new RedisMigration(source.Options().To(target.Options() with { Endpoints = [toTarget.Endpoint] }));
        await CatchUpAsync(migration);
        var saved = "";
        toTarget.Arm("REPLICAOF", afterReply: false, async () =>
        {
            await RecoverAsync(source, target);
            saved = await ReadConfigurationAsync(target);
        });

        await migration.SwitchAsync();

        Assert.Contains($"masterauth \"{TargetPassword}\"", saved, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, TargetPassword)]
    [InlineData(false, TargetPassword)]
    [InlineData(true, SourcePassword)]
    [InlineData(false, SourcePassword)]
    public async Task Another_process_saves_the_password_of_the_source_only_if_the_target_has_it_too(bool isRecovery, string password)
    {
        await using var source = await StartWithAsync(SourcePassword);
        await using var target = await StartWithAsync(password);
        await using var first = new RedisMigration(source.Options().To(target.Options()));
        await using var second = new RedisMigration(source.Options().To(target.Options()));
        await CatchUpAsync(first);

        await (isRecovery ? RedisMigration.RetireAsync(source.Options()) : Task.CompletedTask);
        await (isRecovery ? RecoverAsync(source, target) : second.RunAsync());

        var saved = await ReadConfigurationAsync(target);
        Assert.Equal(password == SourcePassword, saved.Contains($"masterauth \"{SourcePassword}\"", StringComparison.Ordinal));
        Assert.Equal("1", await target.SendAsync("INCR", "key"));
    }

    [Fact]
    public async Task The_target_can_reconnect_after_a_switchover_is_aborted()
    {
        await using var source = await StartWithAsync(SourcePassword);
        await using var target = await StartWithAsync(TargetPassword);
        await using var migration = new RedisMigration(source.Options().To(target.Options()));
        await CatchUpAsync(migration);
        await source.SendAsync("ACL", "SETUSER", "default", "-client|pause");

        await AssertRejectedAsync("was aborted", migration.SwitchAsync());
        await source.SendAsync("CLIENT", "KILL", "TYPE", "replica");
        await source.SendAsync("SET", "key", 1);

        await Eventually.Is(async () => await target.SendAsync("EXISTS", "key") == "1");
    }

    private static Task<RedisProcess> StartWithAsync(string password) =>
        RedisProcess.StartAsync(new RedisProcessOptions { Password = password, ConfigLines = FastSyncConfig });

    private static async Task CatchUpAsync(RedisMigration migration)
    {
        await migration.PointAsync();
        await migration.WaitUntilCaughtUpAsync();
    }

    /// <summary>Recovers an interrupted switchover the same way that a client app does.</summary>
    private static async Task RecoverAsync(RedisProcess source, RedisProcess target)
    {
        await using var from = new MigrationSide(source.Options());
        await using var to = new MigrationSide(target.Options());
        var recovery = new SwitchRecovery(from, to);
        await recovery.RecoverAsync(recovery.IsInterrupted, default);
    }

    private static async Task<string> ReadConfigurationAsync(RedisProcess server) =>
        await File.ReadAllTextAsync(InfoReply.Parse(await server.SendAsync("INFO", "server"))["config_file"]);
}
