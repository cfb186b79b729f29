using RedisTopologies;
using RedisTopologies.Hosting.Drills.Apps;

namespace Hosting.Tests.Drills;

[Trait("Duration", "Long")]
public sealed class DrillSetupTests
{
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task An_app_that_references_an_Azure_resource_is_drilled_and_its_findings_mention_the_debugger()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            var builder = cache.ApplicationBuilder;
            builder.Configuration["DEBUG_SESSION_RUN_MODE"] = "Debug";
            var azure = builder.CreateResourceBuilder(new AzureStandIn(cache.Resource))
                .WithAnnotation(new ResourceIconAnnotation("Database")).WithAnnotation(new RoleAssignments())
                .WithAnnotation(new ManifestPublishingCallbackAnnotation(_ => { }));
            cache.AsProcess();
            builder.AddProject<Projects.Orders>("api").WithHttpEndpoint().WithArgs("consumer").WithReference(azure).WaitFor(azure);
        });

        var report = await application.DrillAsync([DrillScenario.EmptyRestart], drill => drill.RecoveryTimeout = TimeSpan.FromSeconds(6));

        report.AssertResults("api empty-restart Failed missing-group");
        Assert.Contains(IdeLimits.DebuggerWarning, report.Warnings);
        Assert.Contains(IdeLimits.DebuggerWarning, report.Results[0].Evidence);
        await application.AssertRestoredAsync("api");
    }

    [Fact]
    public async Task A_drill_does_not_start_if_its_only_app_has_no_process_ID()
    {
        IResource? app = null;
        await using var application = await DrilledApplication.StartAsync(cache =>
            app = cache.AsProcess().AddOrders("api").WithExplicitStart().Resource);
        var notifications = application.Kit.Application.ResourceNotifications;
        await notifications.PublishUpdateAsync(app!, snapshot => snapshot with { State = KnownResourceStates.Running });

        var result = await application.ExecuteAsync();

        Assert.False(result.Success);
        Message.Names(result.Message!, "api", "process ID", "terminal");
    }

    /// <summary>
    /// Behaves like Aspire's <c>AzureManagedRedisResource</c> after <c>RunAsContainer</c>. It isn't in the model, and it shares the name,
    /// annotations, and connection properties of the container.
    /// </summary>
    private sealed class AzureStandIn(IResourceWithConnectionString container) : Resource(container.Name), IResourceWithConnectionString
    {
        public override ResourceAnnotationCollection Annotations => container.Annotations;

        public ReferenceExpression ConnectionStringExpression => container.ConnectionStringExpression;

        public IEnumerable<KeyValuePair<string, ReferenceExpression>> GetConnectionProperties() => container.GetConnectionProperties();
    }

    private sealed class RoleAssignments : IResourceAnnotation;
}
