using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using RedisLib;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>
/// Provides extension methods that register StackExchange.Redis through the Aspire client integration, using this service's Redis settings.
/// </summary>
internal static class StackExchangeExtensions
{
    /// <summary>
    /// The interval at which StackExchange.Redis checks for broken connections and timed-out commands. The default of 1 second would add up
    /// to a second to each failover.
    /// </summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The delay between reconnection attempts. The default is several seconds, which is longer than a typical failover.</summary>
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The interval, in seconds, at which each server's role is checked. With the default of one minute, a promoted replica could go
    /// unnoticed for that long.
    /// </summary>
    private const int RoleCheckSeconds = 1;

    /// <summary>
    /// The minimum number of thread pool worker threads. StackExchange.Redis blocks pool threads during a Sentinel failover.
    /// </summary>
    /// <remarks>
    /// By default, the pool starts with one thread per processor and adds only one or two per second. On a small machine, that would stall
    /// all other work, including reads from replicas.
    /// </remarks>
    private const int MinThreads = 32;

    /// <summary>Registers a named <see cref="IRedisConnection"/> that uses StackExchange.Redis.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or invalid.</exception>
    public static void AddStackExchangeConnection(this WebApplicationBuilder builder, string name)
    {
        var options = RedisSettings.Read(builder.Configuration, name);

        // StackExchange.Redis doesn't resend pending commands to the new master, so a longer timeout would only delay the error.
        options = options with { OperationTimeout = options.OutageTimeout };
        if (options.SentinelPassword is not null)
        {
            throw new RedisConfigurationException(
                "Redis:SentinelPassword",
                "This API supports a separate Sentinel password only with RedisLib. Remove this setting, or set Redis:Client to RedisLib.");
        }

        if (options.WaitForReplicas > 0)
        {
            throw new RedisConfigurationException(
                "Redis:WaitForReplicas",
                "StackExchange.Redis doesn't wait for replicas. Remove this setting, or set Redis:Client to RedisLib.");
        }

        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
        builder.AddKeyedRedisClient(
            name,
            settings =>
            {
                // Connect lazily so that an unavailable topology doesn't prevent startup. This service provides its own tracing.
                settings.DisableAutoActivation = true;
                settings.DisableTracing = true;

                // StackExchange.Redis can't parse URLs, so pass only the endpoints. The URL's other settings are applied below.
                var text = SettingText.Clean(settings.ConnectionString);
                settings.ConnectionString = text?.Contains("://", StringComparison.Ordinal) == true
                    ? string.Join(',', options.Endpoints)
                    : text;
            },
            client => Configure(client, options));

        // Aspire's own health check would fail whenever a replica is down.
        builder.Services.AddRedisPrimaryHealthChecks();
        builder.Services.AddKeyedSingleton(name, (services, _) => Create(services, options));
    }

    private static IRedisConnection Create(IServiceProvider services, RedisOptions options)
    {
        var calls = new StackExchangeExecutor(
            options,
            () => services.GetRequiredKeyedService<IConnectionMultiplexer>(options.Name),
            services.GetRequiredService<ILoggerFactory>().CreateLogger(StackExchangeExecutor.LogCategory));
        var observer = RedisConnection.Create(options, services.GetService<ILoggerFactory>());
        return observer is IRedisClusterConnection
            ? new StackExchangeClusterConnection(options, calls, observer)
            : new StackExchangeConnection(options, calls, observer);
    }

    private static void Configure(ConfigurationOptions client, RedisOptions options)
    {
        // Redis:Tls overrides the connection string. Use the resolved endpoints so that both client libraries connect to the same ports.
        client.Ssl = options.Tls is not null;
        client.EndPoints.Clear();
        foreach (var endpoint in options.Endpoints.Select(endpoint => EndPointCollection.TryParse(endpoint.ToString())!).Distinct())
        {
            client.EndPoints.Add(endpoint);
        }

        client.AbortOnConnectFail = false;
        client.ConnectTimeout = (int)options.ConnectTimeout.TotalMilliseconds;
        client.SyncTimeout = (int)options.OperationTimeout.TotalMilliseconds;
        client.AsyncTimeout = (int)options.OperationTimeout.TotalMilliseconds;
        client.HeartbeatInterval = HeartbeatInterval;
        client.ConfigCheckSeconds = RoleCheckSeconds;
        client.ReconnectRetryPolicy = new LinearRetry((int)ReconnectDelay.TotalMilliseconds);
        client.ServiceName = options.ServiceName;
        client.User = options.User;
        client.Password = options.Password;
        client.ClientName = options.ClientName;
        if (options.Tls is { } tls)
        {
            ConfigureTls(client, tls);
        }

        // The client sends CLUSTER and INFO only in admin mode.
        client.AllowAdmin = true;

        // Exception messages are returned in API responses, so they must not contain key names.
        client.IncludeDetailInExceptions = false;
    }

    private static void ConfigureTls(ConfigurationOptions client, RedisTls tls)
    {
        client.SslHost = tls.Host;
        client.CheckCertificateRevocation = tls.ChecksRevocation;
        if (tls.AuthorityFile is not null && tls.CreateChainPolicy()!.CustomTrustStore is [var authority])
        {
            client.TrustIssuer(authority);
        }
        else if (tls.AuthorityFile is not null || tls.Authority is not null)
        {
            // TrustIssuer accepts only one CA, but a bundle can contain several. With a CA file, the system's CAs are also trusted.
            client.CertificateValidation += (_, certificate, sent, errors) =>
                (errors == SslPolicyErrors.None && tls.AuthorityFile is not null)
                || ((errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None && IsTrusted(tls, certificate, sent));
        }

        if (tls.CertificateFile is not null)
        {
            client.SslClientAuthenticationOptions = host => new()
            {
                TargetHost = host,
                ClientCertificateContext = tls.CreateCertificateContext(),
                EnabledSslProtocols = client.SslProtocols ?? default,
                CertificateRevocationCheckMode = tls.ChecksRevocation ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
            };
        }
    }

    private static bool IsTrusted(RedisTls tls, X509Certificate? certificate, X509Chain? sent)
    {
        if (certificate is not X509Certificate2 presented || sent is null)
        {
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = tls.CreateChainPolicy()! };
        chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        foreach (var purpose in sent.ChainPolicy.ApplicationPolicy)
        {
            chain.ChainPolicy.ApplicationPolicy.Add(purpose);
        }

        return chain.Build(presented);
    }
}
