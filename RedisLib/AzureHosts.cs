namespace RedisLib;

/// <summary>
/// Recognizes Azure host names for which StackExchange.Redis enables TLS when the connection string has no <c>ssl</c> option.
/// </summary>
internal static class AzureHosts
{
    private const int CacheTlsPort = 6380;

    private static readonly string[] NationalClouds = ["chinacloudapi.cn", "usgovcloudapi.net", "sovcloud-api.de", "sovcloud-api.fr"];

    /// <summary>The domain suffixes of Azure Cache for Redis, which has both a TLS port and a non-TLS port.</summary>
    private static readonly string[] CacheDomains = [.. NationalClouds.Append("windows.net").Select(cloud => $".redis.cache.{cloud}")];

    /// <summary>The domain suffixes of Azure Managed Redis, which has a single port.</summary>
    private static readonly string[] ManagedDomains =
        [.. NationalClouds.Append("azure.net").Select(cloud => $".redis.{cloud}"), ".redisenterprise.cache.azure.net"];

    /// <summary>Returns whether the endpoints belong to an Azure service that expects TLS.</summary>
    public static bool ExpectTls(IReadOnlyList<RedisEndpoint> endpoints) =>
        AnyIn(CacheDomains, endpoints) ? endpoints.Any(endpoint => endpoint.Port == CacheTlsPort) : AnyIn(ManagedDomains, endpoints);

    private static bool AnyIn(string[] domains, IReadOnlyList<RedisEndpoint> endpoints) =>
        endpoints.Any(endpoint => Array.Exists(domains, domain => endpoint.Host.EndsWith(domain, StringComparison.OrdinalIgnoreCase)));
}
