using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Network.Containers;

namespace RedisTopologies.Hosting.Dashboard.Migration;

/// <summary>Records the resource that was passed to <c>WithMigrationFrom</c>.</summary>
internal sealed record MigrationSourceAnnotation(IResourceWithConnectionString Resource) : IResourceAnnotation
{
    /// <summary>Gets or sets the migration, which is created when the application starts.</summary>
    public HostedMigration? Migration { get; set; }
}

/// <summary>Adds the commands that migrate data to a topology and back.</summary>
internal static class MigrationCommands
{
    /// <summary>Adds the commands to each topology that has a migration, and returns the sources of the migrations.</summary>
    public static IResource[] Add(
        IDistributedApplicationBuilder application,
        RunningTopologies topologies,
        Gateway gateway,
        Func<IResource, RedisTopologyResource?> getTopology)
    {
        var sources = new List<IResource>();
        foreach (var target in topologies.All)
        {
            if (target.Resource.TryGetLastAnnotation<MigrationSourceAnnotation>(out var declared))
            {
                // An AddRedis resource can be converted to a topology after the migration is declared.
                var source = getTopology(declared.Resource) ?? declared.Resource;
                var sourcePlan = topologies.All.FirstOrDefault(topology => topology.Resource == source)?.Plan;
                target.Plan.PartnerTls = sourcePlan?.Tls;
                sourcePlan?.PartnerTls = target.Plan.Tls;

                declared.Migration = new HostedMigration(source, sourcePlan, target, gateway);
                Add(application.CreateResourceBuilder(target.Resource), declared.Migration, source.Name, target.Name);
                sources.Add(source);
            }
        }

        return [.. sources];
    }

    private static void Add(IResourceBuilder<RedisTopologyResource> builder, HostedMigration migration, string from, string to)
    {
        builder.AddCommand("migrate-in", $"Migrate from {from}", migration.MigrateInAsync, Options(from, to, "ArrowImport"));
        builder.AddCommand("migrate-back", $"Migrate back to {from}", migration.MigrateBackAsync, Options(to, from, "ArrowExport"));
        builder.AddCommand("migrate-cancel", "Cancel unfinished migration", migration.CancelAsync, new()
        {
            Description = "Cancels an unfinished migration. The source accepts writes, and the target stays read-only.",
            ConfirmationMessage = "Continue with the data in the source? The next migration will replace the data in the target.",
            IconName = "ArrowUndo",
            UpdateState = TopologyCommands.WhenServing,
        });
        builder.AddCommand("migrate-keep-copy", "Finish migration with the copy", migration.KeepCopyAsync, new()
        {
            Description = "Completes a migration using the data already copied to the target, after the source has restarted.",
            ConfirmationMessage = "Continue with the data in the target? It doesn't include writes made since the source restarted.",
            IconName = "Checkmark",
            UpdateState = TopologyCommands.WhenServing,
        });
    }

    private static CommandOptions Options(string from, string to, string icon) => new()
    {
        Description = $"Copies the data of {from} to {to} while apps keep running, then switches writes with a sub-second pause. "
            + "The resource's details and console log show the progress.",
        ConfirmationMessage = $"Migrate the data from {from} to {to}? {from} will become read-only. "
            + $"Any data that an earlier migration left in {to} will be replaced.",
        IconName = icon,
        UpdateState = TopologyCommands.WhenServing,
    };
}
