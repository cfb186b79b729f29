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

    public enum Way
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

    public enum Moment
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
        from way in Enum.GetValues<Way>()
        from party in Enum.GetValues<Party>()
        from moment in Enum.GetValues<Moment>()
        where (way, moment) != (Way.OutOfGroup, Moment.BeforeSavingRole) && (way != Way.BetweenServers || party != Party.Source)
        select new object[] { way, party, moment };

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Duration", "Long")]
    public Task A_migration_survives_any_crash(Way way, Party party, Moment moment) => SurviveAsync(way, party, moment);

    [Theory]
    [InlineData(Way.IntoGroup, Party.Source, Moment.AfterRetirement)]
    [InlineData(Way.OutOfGroup, Party.Target, Moment.AfterPromotion)]
    public Task A_migration_survives_a_crash_during_the_switch(Way way, Party party, Moment moment) => SurviveAsync(way, party, moment);

    private static async Task SurviveAsync(Way way, Party party, Moment moment)
    {
        await using var source = await Side.StartAsync(isGroup: way == Way.OutOfGroup);
        await using var target = await Side.StartAsync(isGroup: way == Way.IntoGroup);
        await using var migration = new RedisMigration(source.Options.To(target.Options));
        await source.AskAsync("SET early 1");
        await source.AskAsync("SAVE");
        var isCopied = moment >= Moment.Following;
        if (isCopied)
        {
            await migration.PointAsync();
            await migration.WaitUntilCaughtUpAsync();
            await source.AskAsync("SET late 1");
            await Eventually.Is(async () => await target.AskAsync("GET late") == "1");
        }

        await RunWithCrashAsync(source, target, party, moment);

        if (party == Party.Source && way == Way.IntoGroup && isCopied && moment <= Moment.BeforeSavingRole)
        {
            await AssertRefusedAsync("keep the target", migration.RunAsync(overwrite: true));
            await migration.KeepTargetAsync();
        }

        await migration.RunAsync();
        Assert.Equal(("1", isCopied ? "1" : null), (await target.AskAsync("GET early"), await target.AskAsync("GET late")));
        Assert.Equal(("OK", "READONLY"), (await target.AskAsync("SET probe 1"), await source.AskAsync("SET probe 1")));
    }

    private static async Task RunWithCrashAsync(Side source, Side target, Party party, Moment moment)
    {
        await using var toSource = new Tripwire(source.Endpoint);
        await using var toTarget = new Tripwire(target.Endpoint);
        var brief = TimeSpan.FromSeconds(party == Party.Migrator ? 1 : 10);
        await using var migration = new RedisMigration(new MigrationOptions
        {
            Source = source.Options with { Endpoints = [toSource.Endpoint], OperationTimeout = brief },
            Target = target.Options with { Endpoints = [toTarget.Endpoint], OperationTimeout = brief },
            AddressForTarget = _ => source.Endpoint,
            MaxPause = TimeSpan.FromSeconds(1),
        });
        var (wire, request, afterReply) = moment switch
        {
            Moment.BeforePointing or Moment.AfterPointing => (toTarget, Follow, moment == Moment.AfterPointing),
            Moment.Following => (toTarget, "masterauth", true),
            Moment.AfterPause => (toSource, "PAUSE\r\n$4", true),
            Moment.BeforeRetirement or Moment.AfterRetirement => (toSource, Follow, moment == Moment.AfterRetirement),
            Moment.BeforeSavingRole => (toSource, "REWRITE", false),
            _ => (toTarget, Promote, moment == Moment.AfterPromotion),
        };
        using var death = new CancellationTokenSource();
        var crashed = new TaskCompletionSource();
        wire.Arm(request, afterReply, async () =>
        {
            await (party switch
            {
                Party.Source => source.CrashAsync(),
                Party.Target => target.CrashAsync(),
                _ => Task.WhenAll(toSource.CutAsync(), toTarget.CutAsync(), death.CancelAsync()),
            });
            crashed.SetResult();
        });

        var failure = await Record.ExceptionAsync(() => migration.RunAsync(overwrite: false, death.Token));

        await crashed.Task.WaitAsync(Eventually.DefaultDeadline);
        Assert.True(failure is null or RedisAdministrationException or OperationCanceledException, failure?.ToString());
    }
}
