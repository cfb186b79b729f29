using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Publishing.Azure;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Finds the topologies that have servers already where the application is deployed. The first release published no servers and asked for a
/// connection string. Such a deployment has data there, and new servers would be empty.
/// </summary>
internal static class ExistingServers
{
    /// <summary>The name of the parameter that holds the connection string.</summary>
    public static string ParameterOf(RedisTopologyResource topology) => $"{topology.Name}-connectionstring";

    /// <summary>The sign that a topology has servers already, as half a sentence, or null without one.</summary>
    public static string? FindReason(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        var parameter = ParameterOf(topology);
        var isForAzure = PublishingSteps.WriteManifest(builder);
        // Most shells take no dashes in the names of variables.
        string[] settings =
        [
            $"Parameters:{parameter}",
            $"Parameters:{parameter.Replace('-', '_')}",
            .. isForAzure ? [AzdParameters.VariableOf(parameter)] : Array.Empty<string>(),
        ];
        return settings.FirstOrDefault(setting => !string.IsNullOrEmpty(builder.Configuration[setting])) is { } setting
            ? $"{setting} has a value"
            : isForAzure && AzdParameters.FindFile(builder.AppHostDirectory, parameter) is { } file ? $"{file} has a value of {parameter}"
            : builder.Resources.OfType<IComputeEnvironmentResource>().FirstOrDefault() is { } environment
                ? $"{environment.Name} publishes no nodes of topologies"
            : null;
    }

    /// <summary>Looks at all topologies once more when the whole application is known, and says which of them get no servers.</summary>
    public static Task PrepareAsync(BeforeStartEvent starting)
    {
        var logger = starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category);
        foreach (var topology in starting.Model.Resources.OfType<RedisTopologyResource>().ToArray())
        {
            topology.Publication!.KeepExisting();
            if (topology.Publication.ReasonOfExisting is { } reason)
            {
                HostingLog.ExistingServersKept(logger, topology.Name, reason);
            }
        }

        return Task.CompletedTask;
    }
}
