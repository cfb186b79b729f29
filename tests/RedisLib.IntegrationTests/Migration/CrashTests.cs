using RedisLib.Administration.Migration;
using TestServers;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>
/// Crashes the source, the target or the migrator at each step of a migration, then verifies that a second run moves all data to the
/// target.
/// </summary>
public sealed class CrashTests
{
    private const string Follow = "REPLICAOF\r\n$9\r\n127.0.0.1";
    private const string Promote = "NO\r\n$3\r\nONE";

    public enum Direction
    {
        IntoGroup,
        OutOfGroup,
        BetweenServers,
    }

    public enum Party
    {
        Source,
        Target,
        Migrator,
    }

    public enum CrashPoint
    {
        BeforePointing,
        AfterPointing,
        Following,
        AfterPause,
        BeforeRetirement,
        AfterRetirement,
        BeforeSavingRole,
        BeforePromotion,
        AfterPromotion,
    }

    /// <summary>Gets the crash scenarios to test.</summary>
    /// <remarks>
    /// Saving the role is skipped when the source is a Raft group, which has no role to save. Source crashes between two Redis servers are
    /// covered by <see cref="RestartedSourceTests"/>.
    /// </remarks>
    public static IEnumerable<object[]> Cases =>
        from direction in Enum.GetValues<Direction>()
        from party in Enum.GetValues<Party>()
        from crashPoint in Enum.GetValues<CrashPoint>()
        where (direction, crashPoint) != (Direction.OutOfGroup, CrashPoint.BeforeSavingRole)
            && (direction != Direction.BetweenServers || party != Party.Source)
        select new object[] { direction, party, crashPoint };

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public Task A_migration_survives_any_crash(Direction direction, Party party, CrashPoint crashPoint) =>
        SurviveAsync(direction, party, crashPoint);

    [Theory]
    [InlineData(Direction.IntoGroup, Party.Source, CrashPoint.AfterRetirement)]
    [InlineData(Direction.OutOfGroup, Party.Target, CrashPoint.AfterPromotion)]
    public Task A_migration_survives_a_crash_during_the_switch(Direction direction, Party party, CrashPoint crashPoint) =>
        SurviveAsync(direction, party, crashPoint);

    private static async Task SurviveAsync(Direction direction, Party party, CrashPoint crashPoint)
    {
        await using var source = await Side.StartAsync(isGroup: direction == Direction.OutOfGroup);
        await using var target = await Side.StartAsync(isGroup: direction == Direction.IntoGroup);
        await using var migration = new RedisMigration(source.Options.To(target.Options));
        await source.SendAsync("SET early 1");
        await source.SendAsync("SAVE");
        var isCopied = crashPoint >= CrashPoint.Following;
        if (isCopied)
        {
            await migration.PointAsync();
            await migration.WaitUntilCaughtUpAsync();
            await source.SendAsync("SET late 1");
            await Eventually.Is(async () => await target.SendAsync("GET late") == "1");
        }

        await RunWithCrashAsync(source, target, party, crashPoint);

        if (party == Party.Source && direction == Direction.IntoGroup && isCopied && crashPoint <= CrashPoint.BeforeSavingRole)
        {
            await AssertRejectedAsync("keep the target", migration.RunAsync(overwrite: true));
            await migration.KeepTargetAsync();
        }

        await migration.RunAsync();
        Assert.Equal(("1", isCopied ? "1" : null), (await target.SendAsync("GET early"), await target.SendAsync("GET late")));
        Assert.Equal(("OK", "READONLY"), (await target.SendAsync("SET probe 1"), await source.SendAsync("SET probe 1")));
    }

    private static async Task RunWithCrashAsync(Side source, Side target, Party party, CrashPoint crashPoint)
    {
        await using var toSource = new TcpProxy(source.Endpoint);
        await using var toTarget = new TcpProxy(target.Endpoint);
        var timeout = TimeSpan.FromSeconds(party == Party.Migrator ? 1 : 10);
        await using var migration = new RedisMigration(new MigrationOptions
        {
            Source = source.Options with { Endpoints = [toSource.Endpoint], OperationTimeout = timeout },
            Target = target.Options with { Endpoints = [toTarget.Endpoint], OperationTimeout = timeout },
            AddressForTarget = _ => source.Endpoint,
            MaxPause = TimeSpan.FromSeconds(1),
        });
        var (proxy, request, afterReply) = crashPoint switch
        {
            CrashPoint.BeforePointing or CrashPoint.AfterPointing => (toTarget, Follow, crashPoint == CrashPoint.AfterPointing),
            CrashPoint.Following => (toTarget, "masterauth", true),
            CrashPoint.AfterPause => (toSource, "PAUSE\r\n$4", true),
            CrashPoint.BeforeRetirement or CrashPoint.AfterRetirement => (toSource, Follow, crashPoint == CrashPoint.AfterRetirement),
            CrashPoint.BeforeSavingRole => (toSource, "REWRITE", false),
            _ => (toTarget, Promote, crashPoint == CrashPoint.AfterPromotion),
        };
        using var cancellation = new CancellationTokenSource();
        var crashed = new TaskCompletionSource();
        proxy.Arm(request, afterReply, async () =>
        {
            await (party switch
            {
                Party.Source => source.CrashAsync(),
                Party.Target => target.CrashAsync(),
                _ => Task.WhenAll(toSource.CutAsync(), toTarget.CutAsync(), cancellation.CancelAsync()),
            });
            crashed.SetResult();
        });

        var failure = await Record.ExceptionAsync(() => migration.RunAsync(overwrite: false, cancellation.Token));

        await crashed.Task.WaitAsync(Eventually.DefaultDeadline);
        Assert.True(failure is null or RedisAdministrationException or OperationCanceledException, failure?.ToString());
    }
}
