using System.Globalization;
using System.Net.NetworkInformation;
using Microsoft.Extensions.Configuration;
using RedisLib;

// Aspire has only an experimental API for probes.
#pragma warning disable ASPIREPROBES001

namespace AppHost.Settings;

/// <summary>Configures the port, the key, the probes and the Redis client settings of the API.</summary>
internal static class ApiSettings
{
    private const string PortKey = "ApiPort";
    private const int DefaultPort = 5180;
    private const int MaxPort = 65_535;

    /// <summary>The length of the generated key. This many letters and digits have about 180 bits of entropy.</summary>
    private const int KeyLength = 32;

    /// <summary>
    /// The settings in the <c>Redis</c> section that are forwarded to the API. Addresses, passwords and TLS settings come from the topology
    /// resources instead.
    /// </summary>
    private static readonly string[] Forwarded =
    [
        "Mode", "Client", "NearCache", "ReadFrom", "ClientName", "ConnectTimeout", "CommandTimeout", "OperationTimeout",
        "WaitForReplicas", "WaitForReplicasTimeout",
    ];

    /// <summary>Applies the settings. <paramref name="defaultMode"/> is the mode for routes that don't specify a topology.</summary>
    /// <exception cref="DistributedApplicationException">The port is invalid or in use.</exception>
    public static void Apply(IResourceBuilder<ProjectResource> api, RedisMode defaultMode)
    {
        // Disable Aspire's proxy so that its overhead isn't included in measurements of the API's latency.
        var port = ReadPort(api.ApplicationBuilder);
        api.WithEndpoint("http", endpoint => (endpoint.Port, endpoint.IsProxied) = (port, false));
        RestrictAccess(api);
        AddProbes(api);
        api.WithShortExportTimeout();
        ForwardRedisSettings(api, defaultMode);
    }

    /// <summary>Gives the published API a generated key. A local run needs none, because it serves only this machine.</summary>
    private static void RestrictAccess(IResourceBuilder<ProjectResource> api)
    {
        var builder = api.ApplicationBuilder;
        if (builder.ExecutionContext.IsRunMode)
        {
            api.WithEnvironment("Access__Local", "true");
            return;
        }

        var key = builder.AddParameter("api-secret", new GenerateParameterDefault { MinLength = KeyLength, Special = false }, secret: true)
            .WithDescription("The key that callers of the API send in the X-Api-Key header. Use at least 16 characters.");
        api.WithEnvironment("Access__Key", key);
    }

    private static int ReadPort(IDistributedApplicationBuilder builder)
    {
        var text = builder.Configuration[PortKey];
        var port = DefaultPort;
        if (!string.IsNullOrEmpty(text)
            && !(int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= MaxPort))
        {
            throw new DistributedApplicationException($"{PortKey}: '{text}' is not a valid port. Use a number from 1 to {MaxPort}.");
        }

        return builder.ExecutionContext.IsRunMode && IsInUse(port)
            ? throw new DistributedApplicationException(
                $"The API's port {port} is in use. Stop the process that is using it, or choose another port with --{PortKey}={port + 1}.")
            : port;
    }

    private static bool IsInUse(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);

    /// <summary>Adds the probes of the published API.</summary>
    /// <remarks>
    /// Readiness doesn't use <c>/health</c>, which fails if any topology is down. All replicas would become unready at once, and the routes
    /// of the working topologies would be unreachable too.
    /// </remarks>
    private static void AddProbes(IResourceBuilder<ProjectResource> api)
    {
        // Add the annotations directly, because WithHttpProbe rejects two probes that have the same path.
        EndpointProbeAnnotation CreateProbe(ProbeType type, int failureThreshold) => new()
        {
            Type = type,
            EndpointReference = api.GetEndpoint("http"),
            Path = "/alive",
            InitialDelaySeconds = 1,
            PeriodSeconds = 10,
            TimeoutSeconds = 5,
            FailureThreshold = failureThreshold,
            SuccessThreshold = 1,
        };

        api.WithAnnotation(CreateProbe(ProbeType.Readiness, failureThreshold: 3))
            .WithAnnotation(CreateProbe(ProbeType.Liveness, failureThreshold: 9));
    }

    /// <summary>
    /// Forwards Redis client settings to the API. A setting can apply to all topologies (<c>Redis:NearCache</c>) or to one
    /// (<c>Redis:raft:NearCache</c>).
    /// </summary>
    private static void ForwardRedisSettings(IResourceBuilder<ProjectResource> api, RedisMode defaultMode)
    {
        // Configuration keys are case-insensitive but environment variables aren't. Ignore case so that a user's setting replaces the
        // default.
        var settings = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["Redis:Mode"] = defaultMode.ToString(),
            ["Redis:Client"] = "RedisLib",
        };
        foreach (var (key, value) in api.ApplicationBuilder.Configuration.GetSection("Redis").AsEnumerable())
        {
            if (value is not null && key.Split(':').Intersect(Forwarded, StringComparer.OrdinalIgnoreCase).Any())
            {
                settings[key] = value;
            }
        }

        foreach (var (key, value) in settings)
        {
            api.WithEnvironment(key.Replace(":", "__", StringComparison.Ordinal), value);
        }
    }
}
