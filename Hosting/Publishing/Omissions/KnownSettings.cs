using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Publishing.Omissions;

/// <summary>Warns about mistyped redis.conf settings, which would keep a published node from starting.</summary>
/// <remarks>An unknown setting isn't an error, because a newer server or a module may define it.</remarks>
internal static class KnownSettings
{
    /// <summary>The prefixes of the settings of the modules that the Redis 8 image includes.</summary>
    private static readonly string[] ModulePrefixes = ["search-", "ts-", "bf-", "cf-", "vset-"];

    private static readonly HashSet<string> Names = ReadNames();

    public static void Report(string topology, TopologySettings settings, PublicationLog log)
    {
        foreach (var name in settings.Configuration.Select(line => line.Key.Trim().Split(' ')[0]).Where(name => !IsKnown(name)))
        {
            var closest = Names.MinBy(known => EditDistance.Get(known, name.ToLowerInvariant()));
            log.Warn(
                topology,
                $"'{name}' isn't a known redis.conf setting, and a node may fail to start with it. The closest setting is '{closest}'.");
        }
    }

    /// <summary>Determines whether a setting is known or belongs to a module. Modules name their settings <c>module.setting</c>.</summary>
    private static bool IsKnown(string name) => Names.Contains(name)
        || (name.Contains('.', StringComparison.Ordinal) && !name.StartsWith("raft.", StringComparison.OrdinalIgnoreCase))
        || Array.Exists(ModulePrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static HashSet<string> ReadNames()
    {
        using var reader = new StreamReader(typeof(KnownSettings).Assembly.GetManifestResourceStream("known-settings.txt")!);
        return reader.ReadToEnd().Split('\n').Where(line => !line.StartsWith('#'))
            .SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
    }
}
