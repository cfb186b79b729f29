using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Makes the open connections unresponsive until the trial ends. Redis is available to any client that reconnects.</summary>
internal sealed class SilentConnections() : Scenario(
    "silent-connections", "The open connections stop responding, but aren't closed. New connections work.")
{
    /// <summary>The time for which a reply must stay missing after a new connection has received one.</summary>
    private static readonly TimeSpan ReplyMargin = TimeSpan.FromMilliseconds(200);

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var open = await context.ConnectAsync().ConfigureAwait(false);
        await context.InjectAsync(new ClientFault.Silence()).ConfigureAwait(false);
        var reply = open.SendAsync("PING");
        var added = await context.ConnectAsync().ConfigureAwait(false);
        await context.DelayAsync(ReplyMargin).ConfigureAwait(false);
        return new(added.HasConnected && !reply.IsCompleted, "An open connection got no reply, while a new one did.");
    }
}
