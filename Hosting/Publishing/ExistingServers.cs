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
    /// Returns the reason why a topology uses existing servers by default, or null if it doesn't. The reason depends only on the AppHost's
    /// code, so it's the same on every machine. The text is inserted into a log message.
    /// </summary>
    /// <remarks>
    /// A compute environment may store the connection string where the AppHost can't see it, so one is assumed to exist. This doesn't apply
    /// to an upgraded AddRedis resource, which never had a connection string parameter.
    /// </remarks>
    public static string? FindReason(IDistributedApplicationBuilder builder, RedisTopologyResource topology) =>
        !topology.IsConverted && !topology.IsExcludedFromPublish() && ComputeEnvironments.GetAll(builder) is [var first, ..]
            ? $"that is the default when the application has a compute environment ({first.Name})"
            : null;

    /// <summary>
    /// Throws if this machine has a connection string for a topology that would get new servers by default. Using it would make the result
    /// depend on the machine, and ignoring it would disconnect the apps from their data.
    /// </summary>
    /// <exception cref="DistributedApplicationException">A connection string is configured.</exception>
    public static void RejectUndeclared(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        if (FindSetting(builder, GetParameterName(topology)) is { } setting)
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: {setting}, but the AppHost doesn't say to use existing servers, so another machine would deploy new, "
                + "empty ones. To keep using the existing servers, call PublishAsConnectionString() on the topology. "
                + "To deploy new servers, remove the setting, or call PublishAsContainer() or PublishAsAzureManagedRedis().");
        }
    }

    private static string? FindSetting(IDistributedApplicationBuilder builder, string parameter)
    {
        var isForAzure = PublishingSteps.IsWritingManifest(builder);
        string[] settings =
            [.. SecretParameter.GetKeys(parameter), .. isForAzure ? [AzdParameters.GetVariableName(parameter)] : Array.Empty<string>()];
        if (settings.FirstOrDefault(setting => !string.IsNullOrEmpty(builder.Configuration[setting])) is { } setting)
        {
            return $"{setting} is set";
        }

        return isForAzure && AzdParameters.FindFile(builder.AppHostDirectory, parameter) is { } file
            ? $"{parameter} is set in {file}"
            : null;
    }
}
