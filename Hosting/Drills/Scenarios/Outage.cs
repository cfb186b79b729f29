using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Refuses all clients. The servers keep their data and scripts.</summary>
internal sealed class Outage() : Scenario("outage", "Redis closes its connections and refuses new ones for a while.")
{
    /// <summary>Gets enough retries to exhaust a typical pool that leaks with each error, but few enough for most rate limits.</summary>
    public override int Retries => 40;

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var open = await context.ConnectAsync().ConfigureAwait(false);
        var added = await context.HoldAsync(new ClientFault.Refusal(), context.Options.OutageDuration, () => context.ConnectAsync())
            .ConfigureAwait(false);
        return new(
            added.Handshake == ProbeClient.Closed && await open.WasClosedAsync().ConfigureAwait(false),
            "An open connection was closed, and a new one was refused.");
    }
}
