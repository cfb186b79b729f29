namespace RedisLib;

/// <summary>The hosts of Azure's services, for which StackExchange.Redis turns TLS on when a connection string has no <c>ssl</c>.</summary>
internal static class AzureHosts
{
    private const int CacheTlsPort = 6380;

    private static readonly string[] NationalClouds = ["chinacloudapi.cn", "usgovcloudapi.net", "sovcloud-api.de", "sovcloud-api.fr"];

    /// <summary>Azure Cache for Redis has a port with TLS and one without.</summary>
    private static readonly string[] Cache = [.. NationalClouds.Append("windows.net").Select(cloud => $".redis.cache.{cloud}")];

    /// <summary>Azure Managed Redis has one port.</summary>
    private static readonly string[] Managed =
        [.. NationalClouds.Append("azure.net").Select(cloud => $".redis.{cloud}"), ".redisenterprise.cache.azure.net"];

    /// <summary>Whether endpoints are those of a service that expects TLS.</summary>
    public static bool ExpectTls(IReadOnlyList<RedisEndpoint> endpoints) =>
        AnyIn(Cache, endpoints) ? endpoints.Any(endpoint => endpoint.Port == CacheTlsPort) : AnyIn(Managed, endpoints);

    private static bool AnyIn(string[] domains, IReadOnlyList<RedisEndpoint> endpoints) =>
        endpoints.Any(endpoint => Array.Exists(domains, domain => endpoint.Host.EndsWith(domain, StringComparison.OrdinalIgnoreCase)));
}
