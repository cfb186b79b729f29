using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Environments;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Detects whether a topology already has servers in the deployment environment. A deployment that uses a connection string stores its data
/// on those servers, so replacing them with new, empty servers would hide the data.
/// </summary>
internal static class ExistingServers
{
    /// <summary>Returns the name of the parameter that holds the topology's connection string.</summary>
    public static string GetParameterName(RedisTopologyResource topology) => $"{topology.Name}-connectionstring";

    /// <summary>
    /// Returns the reason for assuming that a topology uses existing servers, or null if there is no such reason. The text is inserted into
    /// a log message.
    /// </summary>
    public static string? FindReason(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        var parameter = GetParameterName(topology);
        var isForAzure = PublishingSteps.IsWritingManifest(builder);
        string[] settings =
            [.. SecretParameter.GetKeys(parameter), .. isForAzure ? [AzdParameters.GetVariableName(parameter)] : Array.Empty<string>()];
        if (settings.FirstOrDefault(setting => !string.IsNullOrEmpty(builder.Configuration[setting])) is { } setting)
        {
            return $"{setting} is set";
        }

        if (isForAzure && AzdParameters.FindFile(builder.AppHostDirectory, parameter) is { } file)
        {
            return $"{parameter} is set in {file}";
        }

        // A compute environment may store the connection string where the AppHost can't see it, so assume that one exists.
        // This doesn't apply to an upgraded AddRedis resource, which never had a connection string parameter.
        return !topology.IsConverted && !topology.IsExcludedFromPublish() && ComputeEnvironments.GetAll(builder) is [var first, ..]
            ? $"that is the default when the application has a compute environment ({first.Name})"
            : null;
    }
}
