using Microsoft.Extensions.Configuration;

namespace AppHost;

/// <summary>The topologies of this application, configured from the <c>Topologies</c> section.</summary>
internal sealed class TopologyList
{
    /// <summary>The name of the optional single server, which the setting <c>RaftNode</c> turns on.</summary>
    public const string SingleServer = "raft-node";

    /// <summary>The setting that lists the topologies to start, separated by commas. By default, all of them start.</summary>
    private const string EnabledKey = "Enabled";

    private readonly IConfigurationSection _section;
    private readonly string[] _enabled;
    private readonly List<Entry> _entries = [];

    /// <summary>Reads and validates the section.</summary>
    /// <exception cref="DistributedApplicationException">A setting names a topology that isn't in <paramref name="names"/>.</exception>
    public TopologyList(IDistributedApplicationBuilder builder, params string[] names)
    {
        _section = builder.Configuration.GetSection("Topologies");
        string[] keys = [.. names, SingleServer, "Defaults", EnabledKey];
        if (_section.GetChildren().FirstOrDefault(child => !keys.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } section)
        {
            throw new DistributedApplicationException(
                $"{section.Path}: there is no such topology: write one of {string.Join(", ", names)}, "
                + $"{SingleServer}, or Defaults for all.");
        }

        // In appsettings.json, the list can also be an array.
        var enabled = _section.GetSection(EnabledKey);
        _enabled =
            [.. enabled.AsEnumerable().SelectMany(item => item.Value?.Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries) ?? [])];
        if (_enabled.Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw new DistributedApplicationException(
                $"{enabled.Path}: '{unknown}' isn't a topology of this application. Choose from {string.Join(", ", names)}.");
        }
    }

    public IReadOnlyList<Entry> All => _entries;

    /// <summary>The mode of the API's routes that name no topology: Sentinel if it runs, otherwise the first topology that does.</summary>
    public string DefaultMode => _entries.Where(entry => entry.Problem is null).OrderBy(entry => entry.Name != "sentinel")
        .Select(entry => entry.Redis!.AsTopology().Resource.Mode).FirstOrDefault().ToString();

    /// <summary>Whether the topology is enabled, but this machine can't run it.</summary>
    public bool HasStartProblem(string name) =>
        _entries.Exists(entry => entry.Name == name && entry is { Redis: not null, Problem: not null });

    /// <summary>Applies a topology's section and adds the redis-cli prompt.</summary>
    public void Configure<T>(IResourceBuilder<T> topology)
        where T : RedisTopologyResource => topology.WithConfiguration(_section.GetSection(topology.Resource.Name)).WithRepl();

    /// <summary>Adds a topology unless it is disabled.</summary>
    public void Add(string name, Func<string, IResourceBuilder<RedisResource>> add) => _entries.Add(
        _enabled.Length == 0 || _enabled.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? EntryOf(add(name))
            : new Entry(name, Redis: null, $"Add it to the AppHost's setting {_section.Path}:{EnabledKey}"));

    public void Add(IResourceBuilder<RedisServerResource> server)
    {
        Configure(server);
        _entries.Add(EntryOf(server.AsRedis()));
    }

    private static Entry EntryOf(IResourceBuilder<RedisResource> redis) =>
        new(redis.Resource.Name, redis, redis.AsTopology().Resource.StartProblem);

    /// <summary>A topology of the application.</summary>
    /// <param name="Name">The name.</param>
    /// <param name="Redis">The resource, or null if the topology is disabled.</param>
    /// <param name="Problem">The reason why it doesn't start, or null.</param>
    internal sealed record Entry(string Name, IResourceBuilder<RedisResource>? Redis, string? Problem);
}
