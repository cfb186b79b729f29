using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Makes the servers reject every password. The same passwords work again afterward.</summary>
internal sealed class RejectedCredentials() : Scenario(
    "rejected-credentials", "Redis closes its connections and rejects the password for a few seconds.")
{
    public override string? GetSkipReason(TopologyPlan plan) =>
        plan.Resource.PasswordParameter is null ? $"{plan.Name} has no password." : null;

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var resource = context.Topology.Resource;
        var parameters = resource.Settings.Users.Select(user => user.Password).Append(resource.PasswordParameter!);
        var passwords = await Task.WhenAll(parameters.Select(one => one.GetValueAsync(context.Token).AsTask())).ConfigureAwait(false);
        var added = await context
            .HoldAsync(new ClientFault.WrongPasswords(passwords.OfType<string>()), ErrorTime, () => context.ConnectAsync())
            .ConfigureAwait(false);
        return new(added.Handshake.StartsWith("-WRONGPASS", StringComparison.Ordinal), "A new connection got WRONGPASS.");
    }
}
