using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Adds the Container Apps environment that hosts an application's nodes and apps, and defines the manifest expressions for its outputs.
/// </summary>
/// <remarks>This replaces the environment that azd generates, which has no virtual network and therefore can't mount NFS shares.</remarks>
internal static class AzureEnvironment
{
    /// <summary>The maximum length of a container app's name.</summary>
    public const int MaxNameLength = 32;

    public const string Id = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_ID}";
    public const string EnvironmentName = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_NAME}";
    public const string Domain = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_DEFAULT_DOMAIN}";
    public const string StorageName = "{redisenvironment.outputs.STORAGE_NAME}";
    public const string Registry = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_ENDPOINT}";
    public const string WorkspaceId = "{redisenvironment.outputs.AZURE_LOG_ANALYTICS_WORKSPACE_ID}";

    /// <summary>The resource ID of the managed identity that pulls images and that apps use to access other Azure resources.</summary>
    public const string IdentityId = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_MANAGED_IDENTITY_ID}";
    public const string IdentityName = "{redisenvironment.outputs.MANAGED_IDENTITY_NAME}";
    public const string ClientId = "{redisenvironment.outputs.MANAGED_IDENTITY_CLIENT_ID}";
    public const string PrincipalId = "{redisenvironment.outputs.MANAGED_IDENTITY_PRINCIPAL_ID}";

    private const string File = "redis-environment.bicep";

    /// <summary>The Aspire dashboard URL, which is published as the environment's connection string.</summary>
    /// <remarks>
    /// azd needs the domain output to print the dashboard link, but it exports an output only if a connection string or an app refers to
    /// it.
    /// </remarks>
    private const string DashboardUrl = $"https://aspire-dashboard.ext.{Domain}";

    /// <summary>Adds the Container Apps environment to the application model.</summary>
    public static void AddTo(DistributedApplicationModel model, PublicationLog log)
    {
        var environment = new ManifestEntry("redisenvironment", async context =>
        {
            await KnownParameters.FillAsync(model, context, log).ConfigureAwait(false);
            await WriteAsync(context).ConfigureAwait(false);
        });

        // Insert the environment first, so that its callback fills in the known parameters before any other manifest entry is written.
        // They can't be filled in now because Aspire adds its role assignments later.
        model.Resources.Insert(0, environment);
    }

    /// <summary>
    /// Writes the environment's Bicep file and manifest entry. The empty <c>userPrincipalId</c> parameter tells azd not to generate its own
    /// environment.
    /// </summary>
    private static Task WriteAsync(ManifestPublishingContext context) =>
        BicepEntry.WriteAsync(context, File, EmbeddedFile.Read(File), [new("userPrincipalId", string.Empty)], DashboardUrl);
}
