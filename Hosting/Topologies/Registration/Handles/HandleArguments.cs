using System.Globalization;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Converts the redis-server arguments of an <c>AddRedis</c> resource to topology settings.</summary>
/// <remarks>This covers <c>WithArgs</c>, and also <c>WithPersistence</c> and <c>WithModule</c>, whose annotations aren't public.</remarks>
internal static class HandleArguments
{
    private const string PasswordArguments = " --requirepass $REDIS_PASSWORD";
    private const string Advice = "Use WithRedisConfiguration(key, value) on the topology.";

    /// <summary>Maps each setting that is managed by the topology to the advice shown when a user passes it as an argument.</summary>
    private static readonly Dictionary<string, string> Reserved = new(StringComparer.OrdinalIgnoreCase)
    {
        ["requirepass"] = "Use WithPassword.",
        ["port"] = "Use WithHostPort.",
        ["tls-port"] = "Use WithTls() on the topology.",
        ["bind"] = "Use WithAnnounceAddress on the topology.",
        ["dir"] = "Use WithDataVolume or WithDataBindMount.",
        ["dbfilename"] = "Rename the file to dump.rdb and remove the argument.",
        ["replicaof"] = "The topology assigns roles itself. To copy another server, use WithMigrationFrom.",
        ["slaveof"] = "The topology assigns roles itself. To copy another server, use WithMigrationFrom.",
        ["cluster-enabled"] = "Use RunAsCluster or WithCluster.",
    };

    /// <summary>Evaluates the command-line arguments of an <c>AddRedis</c> resource and adds them to the topology's settings.</summary>
    /// <exception cref="DistributedApplicationException">An argument has no equivalent on a topology.</exception>
    public static async Task ApplyAsync(
        RedisResource redis, IResourceBuilder<RedisTopologyResource> topology, CancellationToken cancellationToken)
    {
        var context = new CommandLineArgsCallbackContext([], redis, cancellationToken)
        {
            ExecutionContext = topology.ApplicationBuilder.ExecutionContext,
        };
        foreach (var annotation in redis.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        var lines = new List<KeyValuePair<string, string>>();
        foreach (var (key, value) in Parse(redis, context.Args))
        {
            if (topology.Resource.PersistsEveryWrite && key is "save" or "appendonly" or "appendfsync")
            {
                // Skip these settings because the nodes already persist every write.
                continue;
            }

            if (key == "loadmodule" && !value.Contains(' ', StringComparison.Ordinal))
            {
                topology.Resource.Settings.Modules.Add(value);
                topology.Resource.NodesInModel?.ResetPlan();
            }
            else if (key == "save" && topology.Resource.Settings.Snapshots is null
                && value.Split(' ') is [var seconds, var changes] && TryParse(seconds, changes) is { } interval)
            {
                topology.Resource.Settings.Snapshots = interval;
            }
            else
            {
                lines.Add(new(key, value));
            }
        }

        topology.Resource.Settings.Configuration.InsertRange(0, lines);
    }

    /// <summary>
    /// Parses the redis-server command line into key-value settings. <c>AddRedis</c> runs the command through a shell, so one argument can
    /// contain several words.
    /// </summary>
    private static IEnumerable<(string Key, string Value)> Parse(RedisResource redis, IEnumerable<object> arguments)
    {
        var words = arguments.Select(argument => argument is string or int or long
            ? Convert.ToString(argument, CultureInfo.InvariantCulture) is { Length: > 0 } text ? text : "\"\""
            : throw AnnotationRules.Unsupported(redis, "WithArgs with a parameter or an endpoint", Advice));
        var settings = string.Join(' ', words).Replace(PasswordArguments, string.Empty, StringComparison.Ordinal)
            .Split(" --", StringSplitOptions.TrimEntries);
        if (settings[0] is not ("redis-server" or "-c redis-server"))
        {
            throw AnnotationRules.Unsupported(redis, "WithArgs with a configuration file or another command", Advice);
        }

        foreach (var setting in settings.Skip(1))
        {
            var parts = setting.Split(' ', 2, StringSplitOptions.TrimEntries);
            if (Reserved.TryGetValue(parts[0], out var advice) || parts.Length == 1 || setting.AsSpan().ContainsAny("$`\r\n"))
            {
                throw AnnotationRules.Unsupported(redis, $"The argument --{parts[0]}", advice ?? Advice);
            }

            yield return (parts[0], parts[1]);
        }
    }

    private static SnapshotInterval? TryParse(string seconds, string changes) =>
        double.TryParse(seconds, CultureInfo.InvariantCulture, out var time)
            && long.TryParse(changes, CultureInfo.InvariantCulture, out var count)
            ? new(TimeSpan.FromSeconds(Math.Max(time, 1)), count)
            : null;
}
