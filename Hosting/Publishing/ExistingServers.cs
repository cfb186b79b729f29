using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Environments;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Detects topologies that already have servers where the application is deployed. A deployment that uses a connection string keeps its
/// data in those servers, and new servers would be empty.
/// </summary>
internal static class ExistingServers
{
    /// <summary>The name of the parameter that holds the connection string.</summary>
    public static string ParameterOf(RedisTopologyResource topology) => $"{topology.Name}-connectionstring";

    /// <summary>Returns the reason to assume that a topology already has servers, as a clause; or null if there is none.</summary>
    public static string? FindReason(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        var parameter = ParameterOf(topology);
        var isForAzure = PublishingSteps.WriteManifest(builder);
        string[] settings =
            [.. SecretParameter.KeysOf(parameter), .. isForAzure ? [AzdParameters.VariableOf(parameter)] : Array.Empty<string>()];
        if (settings.FirstOrDefault(setting => !string.IsNullOrEmpty(builder.Configuration[setting])) is { } setting)
        {
            return $"{setting} has a value";
        }

        if (isForAzure && AzdParameters.FindFile(builder.AppHostDirectory, parameter) is { } file)
        {
            return $"{file} has a value of {parameter}";
        }

        // An environment can hold the connection string where the AppHost can't see it. An upgraded AddRedis never asked for one.
        return topology.UpgradedFrom is null && !topology.IsExcludedFromPublish() && ComputeEnvironments.Of(builder) is [var first, ..]
            ? $"that is the default with a compute environment ({first.Name})"
            : null;
    }
}
