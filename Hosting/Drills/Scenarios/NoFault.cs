namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Waits for as long as an outage lasts.</summary>
internal sealed class NoFault() : Scenario("no-fault", "Nothing fails. This control shows whether the traffic can be judged.")
{
    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        await context.DelayAsync(context.Options.OutageDuration).ConfigureAwait(false);
        return new((await context.ConnectAsync().ConfigureAwait(false)).HasConnected, "A new connection worked.");
    }
}
