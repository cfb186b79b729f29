using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Restarts the apps during an outage, without waiting for the resources that they depend on.</summary>
internal sealed class DownAtStartup() : Scenario(
    "down-at-startup", "The apps restart while Redis refuses connections.", ScenarioTraits.RestartsApps)
{
    /// <summary>The time that's added to the outage, so that the default outlasts three 5-second connection attempts.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    /// <summary>The time that the apps have to start and try to connect.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(90);

    public override Task PrepareAsync(ScenarioContext context) => context.Control.StopAsync(context.Token);

    public override Task<Proof> RunAsync(ScenarioContext context) =>
        // Connections are reset at first, because an attempt on a closed port can't be seen. Startup times vary too much to be assumed.
        context.DuringAsync(new ClientFault.Refusal(ClosesPorts: false), async () =>
        {
            var attempts = context.ActiveApps.ToDictionary(app => app, app => app.Traffic.Attempts);
            var missing = context.ActiveApps.Where(app => app.Traffic.Attempts == attempts[app] && !app.HasEnded).Select(app => app.Name);
            var early = await context.ConnectAsync().ConfigureAwait(false);
            await context.Control.StartAsync(skipsWaits: true, context.Token).ConfigureAwait(false);
            await context.Control.WaitAsync(() => !missing.Any(), AttemptTimeout, context.Token).ConfigureAwait(false);
            context.MissedBy.AddRange(missing);

            var late = await context
                .HoldAsync(new ClientFault.Refusal(), context.Options.OutageDuration + Margin, () => context.ConnectAsync())
                .ConfigureAwait(false);
            return new Proof(
                (early.Handshake, late.Handshake) is (ProbeClient.Closed, ProbeClient.Closed),
                "Connections were refused before and after the apps started.");
        });
}
