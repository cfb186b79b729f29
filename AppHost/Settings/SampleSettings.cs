namespace AppHost.Settings;

/// <summary>Applies the sample's settings to the resources that <c>Program.cs</c> declares.</summary>
internal static class SampleSettings
{
    /// <summary>The resource name of the optional standalone server, which is enabled by the <c>RaftNode</c> setting.</summary>
    public const string SingleServer = "raft-node";

    /// <summary>The resource name of the storefronts' server.</summary>
    public const string Cache = "cache";

    /// <summary>The topology that serves the API routes that don't name one, if it starts.</summary>
    private const string Preferred = "sentinel";

    /// <summary>
    /// Configures the topologies and the API, and returns the topologies that will start. If a setting is invalid, prints the error and
    /// exits.
    /// </summary>
    public static IEnumerable<IResourceBuilder<RedisResource>> Apply(
        IEnumerable<IResourceBuilder<RedisResource>> topologies, IResourceBuilder<ProjectResource> api) => ExitIfInvalid(() =>
    {
        var entries = ConfigureTopologies([.. topologies], api);
        var first = entries.Where(entry => entry.Error is null).OrderBy(entry => entry.Name != Preferred);
        ApiSettings.Apply(api, defaultMode: first.Select(entry => entry.Redis!.AsTopology().Resource.Mode).FirstOrDefault());
        return SkipNotStarted(entries, api);
    });

    /// <summary>Determines whether to add the storefronts and their server. A list of topologies starts only those topologies.</summary>
    public static bool IsCacheEnabled(IDistributedApplicationBuilder builder) =>
        builder.ExecutionContext.IsRunMode && TopologySection.ReadEnabled(builder.Configuration).Length == 0
        && !builder.Resources.Any(resource => resource.Name.Equals(Cache, StringComparison.OrdinalIgnoreCase));

    /// <summary>Applies a single server's configuration section and the <c>Topologies:Defaults</c> section.</summary>
    public static IResourceBuilder<RedisResource> WithSampleDefaults(this IResourceBuilder<RedisResource> redis)
    {
        var section = redis.ApplicationBuilder.Configuration.GetSection($"Topologies:{redis.Resource.Name}");
        ExitIfInvalid(() => redis.AsTopology().WithConfiguration(section));
        return redis;
    }

    /// <summary>
    /// Sets a 1-second timeout for telemetry exports. The default of 10 seconds would delay the project's shutdown if the dashboard has
    /// already exited.
    /// </summary>
    public static IResourceBuilder<ProjectResource> WithShortExportTimeout(this IResourceBuilder<ProjectResource> project) =>
        project.WithEnvironment("OTEL_EXPORTER_OTLP_TIMEOUT", "1000");

    private static T ExitIfInvalid<T>(Func<T> configure)
    {
        try
        {
            return configure();
        }
        catch (DistributedApplicationException exception)
        {
            Output.WriteError(exception.Message);
            Environment.Exit(StartupError.ExitCode);
            throw;
        }
    }

    private static List<Entry> ConfigureTopologies(IResourceBuilder<RedisResource>[] declared, IResourceBuilder<ProjectResource> api)
    {
        var builder = api.ApplicationBuilder;
        var section = new TopologySection(builder.Configuration, [.. declared.Select(redis => redis.Resource.Name)]);
        var entries = new List<Entry>();
        foreach (var redis in declared)
        {
            var name = redis.Resource.Name;
            if (section.IsEnabled(name))
            {
                entries.Add(Configure(section.ReadSize(redis) is { } declare ? Declarations.Replace(redis, declare) : redis));
            }
            else
            {
                Declarations.Remove(redis);
                entries.Add(new Entry(name, Redis: null, $"Add it to the AppHost's {TopologySection.EnabledPath} setting"));
            }
        }

        if (ReadRaftNode(builder) ?? entries.Exists(entry => entry is { Name: Preferred, Redis: not null, Error: not null }))
        {
            var index = builder.Resources.IndexOf(api.Resource);
            var server = Declarations.Insert(builder, index, () => builder.AddRaftNodeServer(SingleServer));
            section.Configure(server);
            entries.Add(new Entry(SingleServer, server.AsRedis(), server.Resource.StartProblem));
        }

        return entries;

        Entry Configure(IResourceBuilder<RedisResource> redis)
        {
            var topology = redis.AsTopology();
            section.Configure(topology);
            return new Entry(topology.Resource.Name, redis, topology.Resource.StartProblem);
        }
    }

    /// <summary>Returns the topologies that will start. For every other topology, passes the reason to the API.</summary>
    /// <remarks>This is an iterator so that the API's variables are published in the order of the topologies.</remarks>
    private static IEnumerable<IResourceBuilder<RedisResource>> SkipNotStarted(List<Entry> entries, IResourceBuilder<ProjectResource> api)
    {
        foreach (var (name, redis, error) in entries)
        {
            if (error is null)
            {
                yield return redis!;
            }
            else
            {
                api.WithEnvironment($"NotStarted__{name}", error);
            }
        }
    }

    private static bool? ReadRaftNode(IDistributedApplicationBuilder builder)
    {
        var text = builder.Configuration["RaftNode"];
        return string.IsNullOrEmpty(text) ? null
            : bool.TryParse(text, out var runs) ? runs
            : throw new DistributedApplicationException($"RaftNode: '{text}' is not valid. Use true or false.");
    }

    /// <summary>Describes one of the application's topologies.</summary>
    /// <param name="Name">The topology name.</param>
    /// <param name="Redis">The resource, or null if the topology is disabled.</param>
    /// <param name="Error">The reason the topology won't start, or null if it will.</param>
    private sealed record Entry(string Name, IResourceBuilder<RedisResource>? Redis, string? Error);
}
