using RedisTopologies.Hosting.Dashboard.Migration;

namespace Aspire.Hosting;

/// <summary>
/// Provides extension methods for migrating the data of a running application between another Redis server and a topology.
/// </summary>
public static class RedisMigrationExtensions
{
    /// <summary>
    /// Adds dashboard commands that migrate data from another Redis resource to this topology while applications keep running.
    /// </summary>
    /// <remarks>
    /// <para>The <c>migrate-in</c> and <c>migrate-back</c> commands copy the data, wait for the copy to catch up, switch writes to it, and
    /// leave the other resource read-only. The <c>migrate-cancel</c> and <c>migrate-keep-copy</c> commands resolve a migration that was
    /// interrupted by a restart.</para>
    /// <para>An app that references both resources receives the <c>Redis:{source}:MigrationTarget</c> setting, which lets RedisLib switch
    /// to the target without a restart.</para>
    /// </remarks>
    /// <param name="builder">The resource builder of the target topology, such as a Raft group.</param>
    /// <param name="source">The resource to migrate from: a topology, an Aspire Redis resource or a connection string.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">
    /// The source is the topology itself, or the topology already has a source.
    /// </exception>
    [AspireExport]
    public static IResourceBuilder<T> WithMigrationFrom<T>(
        this IResourceBuilder<T> builder, IResourceBuilder<IResourceWithConnectionString> source)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(source);
        var (from, to) = (source.Resource.Name, builder.Resource.Name);
        if (from == to || builder.Resource.HasAnnotationOfType<MigrationSourceAnnotation>())
        {
            throw new DistributedApplicationException($"{to}: call {nameof(WithMigrationFrom)} only once, with a different resource.");
        }

        var application = builder.ApplicationBuilder;
        application.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
        {
            ConfigureApps(start.Model, from, to);
            return Task.CompletedTask;
        });
        if (application.ExecutionContext.IsPublishMode)
        {
            return builder;
        }

        // Subscribe now, so that a retired source is read-only again before the AppHost's later handlers can write to it.
        var declared = new MigrationSourceAnnotation(source.Resource);
        source.OnResourceReady((_, _, cancellationToken) => declared.Migration?.KeepRetiredAsync(cancellationToken) ?? Task.CompletedTask);
        return builder.WithAnnotation(declared);
    }

    /// <summary>
    /// Adds the <c>MigrationTarget</c> setting to apps that already have both connection strings, so that no app gains access to an
    /// additional password.
    /// </summary>
    private static void ConfigureApps(DistributedApplicationModel model, string from, string to)
    {
        foreach (var app in model.Resources.OfType<IResourceWithEnvironment>())
        {
            app.Annotations.Add(new EnvironmentCallbackAnnotation((EnvironmentCallbackContext context) =>
            {
                var variables = context.EnvironmentVariables;
                if (variables.ContainsKey($"ConnectionStrings__{from}") && variables.ContainsKey($"ConnectionStrings__{to}"))
                {
                    variables.TryAdd($"Redis__{from}__MigrationTarget", to);
                }
            }));
        }
    }
}
