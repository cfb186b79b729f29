using Microsoft.Extensions.Logging.Abstractions;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;
using RedisTopologies.Hosting.Publishing.Omissions;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Implements <c>aspire deploy</c> and <c>aspire destroy</c> for applications that have no compute environment.</summary>
internal static class Deployer
{
    /// <summary>Selects the deployment target and runs the checks that don't require resolved parameters or built images.</summary>
    public static async Task PrepareAsync(DeploymentContext context)
    {
        // Read the timeout now so that an invalid value fails early.
        _ = context.Settings.Timeout;
        var target = await DeploymentTarget.ChooseAsync(context).ConfigureAwait(false);

        // Report unsupported settings now. Later Aspire steps add their own annotations, which would be reported as the user's.
        ResourceOmissions.Report(context.Model, new PublicationLog(context.Logger, target.Kind));
        await context.ReportAsync($"Checking {target.Description}", async () =>
        {
            var log = SilentLog(target);
            var application = await ReadAsync(context, log).ConfigureAwait(false);
            if (application is { Topologies: [], Services: [] })
            {
                throw new DistributedApplicationException("There is nothing to deploy: the application publishes no nodes and no apps.");
            }

            CheckOwner(context, await target.ReadOwnersAsync(target.GetObjects(application)).ConfigureAwait(false));
            var values = new DeploymentValues(context, target, application, target.Write(application, log));
            values.LoadIntoConfiguration();
            await values.RequireKnownSecretsAsync().ConfigureAwait(false);
            var images = new DeploymentImages(context, target);
            await images.CheckAsync(application).ConfigureAwait(false);
            await images.ChoosePlatformAsync().ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    /// <summary>Writes the deployment files, fills in the parameter values and starts the application.</summary>
    public static async Task DeployAsync(DeploymentContext context)
    {
        var target = await DeploymentTarget.ChooseAsync(context).ConfigureAwait(false);
        await new DeploymentImages(context, target).DeliverAsync().ConfigureAwait(false);

        var log = new PublicationLog(context.Logger, target.Kind) { IsDeployment = true };
        var application = await ReadAsync(context, log).ConfigureAwait(false);
        var files = target.Write(application, log);

        // Check again, because building the images takes time. Record the owner before writing the new files.
        var records = await target.ReadOwnersAsync(target.GetObjects(application)).ConfigureAwait(false);
        await ClaimAsync(context, records).ConfigureAwait(false);
        await context.ReportAsync($"Writing {target.Folder}", async () =>
        {
            // Write the files twice. The first pass creates the empty variables, and the second reports any problems that remain.
            OutputDirectory.Write(target.Folder, files, SilentLog(target));
            await new DeploymentValues(context, target, application, files).FillAsync(log).ConfigureAwait(false);
            OutputDirectory.Write(target.Folder, files, log);
        }).ConfigureAwait(false);

        await target.DeployAsync(application).ConfigureAwait(false);
        context.Summarize("Target", target.Description);
        context.Summarize("Files", target.Folder);
        foreach (var topology in application.Topologies)
        {
            context.Summarize(topology.Topology.Name, $"healthy, nodes: {topology.Groups.Sum(group => group.Nodes.Count)}");
        }
    }

    /// <summary>Removes the deployed application after the user confirms. Volumes and .env files are preserved.</summary>
    public static async Task DestroyAsync(DeploymentContext context)
    {
        var target = await DeploymentTarget.ChooseAsync(context).ConfigureAwait(false);
        if (!Directory.Exists(target.Folder))
        {
            throw new DistributedApplicationException(
                $"Nothing was destroyed: {target.Folder} doesn't exist. Use the deployment's --output-path and --environment.");
        }

        var names = await target.FindRemovableAsync().ConfigureAwait(false);
        if (names.Count == 0)
        {
            throw new DistributedApplicationException($"Nothing was destroyed: the application isn't deployed to {target.Description}.");
        }

        CheckOwner(context, await target.ReadOwnersAsync(names).ConfigureAwait(false));
        if (!await context.ConfirmAsync($"Remove the application from {target.Description}? Its volumes are kept.").ConfigureAwait(false))
        {
            throw new DistributedApplicationException("Nothing was destroyed: confirm the prompt, or pass --yes.");
        }

        await context.ReportAsync($"Removing the application from {target.Description}", () => target.RemoveAsync(names))
            .ConfigureAwait(false);
        context.Summarize("Removed from", target.Description);
        context.Summarize("Kept", $"all volumes, and the passwords in {target.Folder}");
    }

    /// <summary>Records this deployment as the owner, or throws if a subject belongs to another environment or AppHost.</summary>
    public static async Task ClaimAsync(DeploymentContext context, IReadOnlyList<OwnerRecord> records)
    {
        CheckOwner(context, records);
        foreach (var record in records.Where(record => record.Owner is null))
        {
            await context.Tools.RunAsync(record.CreateCommand).ConfigureAwait(false);
        }
    }

    private static void CheckOwner(DeploymentContext context, IReadOnlyList<OwnerRecord> records)
    {
        var conflicts = records.Select(record => context.Owner.FindConflict(record, context.Settings.Adopts)).OfType<string>().ToArray();
        if (conflicts.Length > 0)
        {
            throw new DistributedApplicationException(string.Join('\n', conflicts));
        }
    }

    private static PublicationLog SilentLog(DeploymentTarget target) => new(NullLogger.Instance, target.Kind);

    private static Task<PublishedApplication> ReadAsync(DeploymentContext context, PublicationLog log) =>
        PublishedApplication.ReadAsync(context.Model, context.Services, log, context.CancellationToken);
}
