using System.Text.Json;
using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Fills in the well-known parameters of other Azure resources, such as the principal of a role assignment. Aspire leaves these parameters
/// empty for azd to set, but azd does so only when it generates the environment itself.
/// </summary>
internal static class KnownParameters
{
    private const string KeyVaultName = "keyVaultName";

    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["principalId"] = AzureEnvironment.PrincipalId,
        ["principalName"] = AzureEnvironment.IdentityName,
        ["principalType"] = "ServicePrincipal",
        ["logAnalyticsWorkspaceId"] = AzureEnvironment.WorkspaceId,
        ["containerAppEnvironmentName"] = AzureEnvironment.EnvironmentName,
        ["containerAppEnvironmentId"] = AzureEnvironment.Id,
    };

    public static async Task FillAsync(DistributedApplicationModel model, ManifestPublishingContext context, PublicationLog log)
    {
        foreach (var resource in model.Resources.OfType<IResourceWithParameters>())
        {
            if (!await DiscoverAsync(resource, context).ConfigureAwait(false))
            {
                continue;
            }

            foreach (var (name, _) in resource.Parameters.Where(parameter => parameter.Value is null or "").ToArray())
            {
                if (Values.TryGetValue(name, out var value))
                {
                    resource.Parameters[name] = value;
                }
                else if (name == KeyVaultName)
                {
                    log.Warn(
                        resource.Name,
                        $"azd doesn't create a key vault for the parameter {name} when the application has its own Redis nodes. "
                        + "Add a vault with AddAzureKeyVault and pass its name.");
                }
            }
        }
    }

    /// <summary>
    /// Writes a resource's manifest entry to a null stream to discover its parameters. Aspire adds the well-known parameters only when it
    /// generates the template.
    /// </summary>
    /// <returns>Whether the resource has a manifest entry.</returns>
    public static async Task<bool> DiscoverAsync(IResourceWithParameters resource, ManifestPublishingContext context)
    {
        if (resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().LastOrDefault()?.Callback is not { } write)
        {
            return false;
        }

        using var discarded = new Utf8JsonWriter(Stream.Null);
        discarded.WriteStartObject();
        await write(new(context.ExecutionContext, context.ManifestPath, discarded, context.CancellationToken)).ConfigureAwait(false);
        return true;
    }
}
