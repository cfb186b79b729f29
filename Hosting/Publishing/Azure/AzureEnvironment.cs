namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// The environment in which an application's own servers and its programs run as container apps, and the expressions of its outputs.
/// </summary>
internal sealed class AzureEnvironment() : Resource("redisenvironment")
{
    /// <summary>The limit of the name of a container app.</summary>
    public const int LongestName = 32;

    public const string File = "redis-environment.bicep";

    public const string Id = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_ID}";
    public const string EnvironmentName = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_NAME}";
    public const string Domain = "{redisenvironment.outputs.AZURE_CONTAINER_APPS_ENVIRONMENT_DEFAULT_DOMAIN}";
    public const string StorageName = "{redisenvironment.outputs.STORAGE_NAME}";
    public const string Registry = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_ENDPOINT}";
    public const string RegistryIdentity = "{redisenvironment.outputs.AZURE_CONTAINER_REGISTRY_MANAGED_IDENTITY_ID}";
}
