using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using RedisTopologies.Hosting.Network.Containers;

namespace Hosting.Tests.Network.Containers;

/// <summary>Tests the order in which Aspire can report the states of a client container that is started again.</summary>
public sealed class ClientRestartTests
{
    [Theory]
    [InlineData("previous", true)]
    [InlineData("next", false)]
    public async Task A_restarted_container_needs_its_forwarder_until_that_container_exits(string exited, bool isPending)
    {
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
        var resource = builder.AddContainer("app", "app").Resource;
        await using var application = builder.Build();
        var notifications = application.Services.GetRequiredService<ResourceNotificationService>();
        var container = new ClientContainer(resource, notifications, NullLogger.Instance);

        async Task ReportAsync(string state, string id)
        {
            await notifications.PublishUpdateAsync(resource, now => now with { State = state, Properties = [new("container.id", id)] });
            Assert.True(notifications.TryGetCurrentState(resource.Name, out var reported));
            container.Follow(reported.Snapshot, CancellationToken.None);
        }

        await ReportAsync(KnownResourceStates.Exited, "previous");
        await ReportAsync(KnownResourceStates.Starting, "previous");
        container.OnCreating();
        await ReportAsync(KnownResourceStates.Exited, exited);

        Assert.Equal(isPending, container.IsPending);
    }
}
