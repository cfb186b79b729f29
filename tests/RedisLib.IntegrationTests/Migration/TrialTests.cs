using RedisLib.Administration;
using RedisLib.IntegrationTests.Modes;
using TestServers;
using TestServers.Migration;

namespace RedisLib.IntegrationTests.Migration;

public sealed class TrialTests
{
    [Fact]
    public async Task A_live_migration_between_servers_with_ACL_users_and_TLS_restores_their_settings()
    {
        using var certificates = new Certificates();
        await using var first = await StartAsync("first", certificates);
        await using var second = await StartAsync("second", certificates);
        var source = first.Options() with { User = "mover", Password = "of-first", Tls = certificates.Tls };

        await MoveAndReturnAsync(source, second.Options() with { Tls = certificates.Tls });

        await using var connection = RedisConnection.Create(source);
        var settings = await connection.QueryAsync(RedisCommand.Create("CONFIG", "GET", "masterauth"));
        Assert.Equal("own", settings.AsMap()["masterauth"].AsString());
    }

    [Fact]
    public async Task A_live_migration_to_a_Raft_group_and_back_works_with_ACL_users_TLS_and_a_dropped_link()
    {
        using var certificates = new Certificates();
        var port = FreePorts.Next();
        await using var server = await StartAsync("first", certificates);
        await using var group = await RaftGroupServers.StartAsync(
            1, ["--requirepass", "of-group", "--tls-port", $"{port}", "--tls-auth-clients", "no", .. certificates.Settings]);
        await using var administrator = TopologyAdministrator.Create(group.Specification);
        await administrator.FormAsync(CancellationToken.None);

        await MoveAndReturnAsync(
            server.Options() with { User = "mover", Password = "of-first", Tls = certificates.Tls },
            GetOptions(group) with { Endpoints = [new("127.0.0.1", port)], Tls = certificates.Tls },
            cuts: 1);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_live_migration_to_a_Raft_group_and_back_survives_leader_crashes()
    {
        await using var server = await StartAsync("first", certificates: null);
        await using var group = await RaftGroupServers.FormAsync();

        await MoveAndReturnAsync(
            server.Options(), GetOptions(group), fault: async () => await group.RestartAsync(await group.LeaderAsync()));
    }

    private static Task<RedisProcess> StartAsync(string name, Certificates? certificates) => RedisProcess.StartAsync(new RedisProcessOptions
    {
        Password = name,
        Certificates = certificates,
        ConfigLines = [.. Sides.FastSyncConfig, $"user mover on >of-{name} ~* +@all", "masterauth own"],
    });

    private static RedisOptions GetOptions(RaftGroupServers group) => new RedisOptions
    {
        Mode = RedisMode.Raft,
        Endpoints = [.. group.Servers.Select(member => member.Endpoint)],
        Password = group.Password,
    }.WithLongTimeouts();

    private static async Task MoveAndReturnAsync(RedisOptions first, RedisOptions second, int cuts = 0, Func<Task>? fault = null)
    {
        await using var application = RedisConnection.Create(first with { MigrationTarget = second });
        var trial = new MigrationTrial(application, keys: 2000, writesPerSecond: 500) { Cuts = cuts, Fault = fault };
        await trial.FillAsync();
        foreach (var direction in new[] { first.To(second), second.To(first) })
        {
            var result = await trial.MoveAsync(direction);

            Assert.Equal((0, 0, 0), (result.WrongKeys, result.Writes.Lost, result.Writes.Duplicated));

            // A leader election may fail a write if retrying it would reorder it with a later write. Without injected faults, no write may
            // fail.
            Assert.True(fault is not null || result.Writes == new WriteCounts(), result.ToString());
            Assert.Equal(direction.Target.Mode, application.Mode);
        }
    }
}
