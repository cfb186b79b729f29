using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// The Container Apps environment that hosts an application's nodes and apps, and the manifest expressions for its outputs. It replaces
/// the environment that azd generates, which has no virtual network and therefore can't mount NFS shares.
/// </summary>
internal sealed class AzureEnvironment : Resource
{
    /// <summary>The maximum length of a container app's name.</summary>
    public const int LongestName = 32;

    public const string Id = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_ID}";
    public const string EnvironmentName = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_NAME}";
    public const string Domain = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_DEFAULT_DOMAIN}";
    public const string StorageName = "{redisenvironment.outputs.STORAGE_NAME}";
    public const string Registry = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_ENDPOINT}";
    public const string WorkspaceId = "{redisenvironment.outputs.AZURE_LOG_ANALYTICS_WORKSPACE_ID}";

    /// <summary>The managed identity that pulls images and that apps use to access other Azure resources.</summary>
    public const string IdentityId = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_MANAGED_IDENTITY_ID}";
    public const string IdentityName = "{redisenvironment.outputs.MANAGED_IDENTITY_NAME}";
    public const string ClientId = "{redisenvironment.outputs.MANAGED_IDENTITY_CLIENT_ID}";
    public const string PrincipalId = "{redisenvironment.outputs.MANAGED_IDENTITY_PRINCIPAL_ID}";

    private const string File = "redis-environment.bicep";

    /// <summary>
    /// The dashboard's URL, which serves as the environment's connection string. azd exports an output only if a connection string or an
    /// app refers to it, and it needs the domain to print the link to the dashboard.
    /// </summary>
    private const string DashboardUrl = $"https://aspire-dashboard.ext.{Domain}";

    private AzureEnvironment()
        : base("redisenvironment")
    {
    }

    /// <summary>Adds the environment to the model.</summary>
    public static void AddTo(DistributedApplicationModel model, PublicationLog log)
    {
        var environment = new AzureEnvironment();
        environment.Annotations.Add(new ManifestPublishingCallbackAnnotation(async context =>
        {
            await KnownParameters.FillAsync(model, context, log).ConfigureAwait(false);
            await WriteAsync(context).ConfigureAwait(false);
        }));

        // Entries are written in model order. Aspire adds its role assignments after this call, so the parameters are filled in when the
        // first entry is written.
        model.Resources.Insert(0, environment);
    }

    /// <summary>An empty <c>userPrincipalId</c> tells azd not to generate an environment of its own.</summary>
    private static Task WriteAsync(ManifestPublishingContext context)
    {
        context.TryAddDependentResources(SecretsDigest.Salt);
        return BicepEntry.WriteAsync(context, File, BicepText.Read(File), [new("userPrincipalId", string.Empty)], DashboardUrl);
    }
}
