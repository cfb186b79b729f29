using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using RedisLib;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>Registers StackExchange.Redis as Aspire does, with the settings of this service.</summary>
internal static class StackExchangeExtensions
{
    /// <summary>
    /// The interval at which the client looks for broken connections and calls that took too long; its default of 1 s adds as much to a
    /// failover.
    /// </summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The pause between attempts to connect again; by default it is seconds, and a failover is over sooner.</summary>
    private static readonly TimeSpan ReconnectPause = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The interval at which each server is asked for its role, in seconds; by default it is a minute, and what was promoted meanwhile is
    /// found by chance.
    /// </summary>
    private const int RoleCheckSeconds = 1;

    /// <summary>
    /// The client blocks threads of the pool while it follows sentinels to a new master. The pool begins with one a processor and grows by
    /// one or two a second, so that on a small machine everything else waited too, reads from replicas included.
    /// </summary>
    private const int MinThreads = 32;

    /// <summary>Registers the <see cref="IRedisConnection"/> of this name over StackExchange.Redis.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or wrong.</exception>
    public static void AddStackExchangeConnection(this WebApplicationBuilder builder, string name)
    {
        var options = RedisSettings.Read(builder.Configuration, name);

        // This client does not take a waiting call to the next master, so a longer wait would only delay the error.
        options = options with { OperationTimeout = options.OutageTimeout };
        if (options.SentinelPassword is not null)
        {
            throw new RedisConfigurationException(
                "Redis:SentinelPassword",
                "StackExchange.Redis logs in to sentinels and data nodes alike: leave it out, or set Redis:Client to RedisLib.");
        }

        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
        builder.AddKeyedRedisClient(
            name,
            settings =>
            {
                // A topology that is down must not end the start; checks and spans are those of this service, whichever client serves.
                settings.DisableAutoActivation = true;
                settings.DisableHealthChecks = true;
                settings.DisableTracing = true;

                // StackExchange.Redis reads no URLs. The URL's other settings are applied below.
                var text = SettingText.Clean(settings.ConnectionString);
                settings.ConnectionString = text?.Contains("://", StringComparison.Ordinal) == true
                    ? string.Join(',', options.Endpoints)
                    : text;
            },
            client => Configure(client, options));
        builder.Services.AddKeyedSingleton(name, (services, _) => Create(services, options));
    }

    private static IRedisConnection Create(IServiceProvider services, RedisOptions options)
    {
        var calls = new StackExchangeCalls(
            options,
            () => services.GetRequiredKeyedService<IConnectionMultiplexer>(options.Name),
            services.GetRequiredService<ILogger<StackExchangeCalls>>());
        var observer = RedisConnection.Create(options, services.GetService<ILoggerFactory>());
        return observer is IRedisClusterConnection
            ? new StackExchangeClusterConnection(options, calls, observer)
            : new StackExchangeConnection(options, calls, observer);
    }

    private static void Configure(ConfigurationOptions client, RedisOptions options)
    {
        // Redis:Tls wins over the connection string, and must lead both clients to the same ports.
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
        client.ReconnectRetryPolicy = new LinearRetry((int)ReconnectPause.TotalMilliseconds);
        client.ServiceName = options.ServiceName;
        client.User = options.User;
        client.Password = options.Password;
        client.ClientName = options.ClientName;
        if (options.Tls is { } tls)
        {
            Encrypt(client, tls);
        }

        // Its errors become answers of the API, which name no keys.
        client.IncludeDetailInExceptions = false;
    }

    private static void Encrypt(ConfigurationOptions client, RedisTls tls)
    {
        client.SslHost = tls.Host;
        client.CheckCertificateRevocation = tls.ChecksRevocation;
        if (tls.AuthorityFile is not null && tls.CreateChainPolicy()!.CustomTrustStore is [var authority])
        {
            client.TrustIssuer(authority);
        }
        else if (tls.AuthorityFile is not null || tls.Authority is not null)
        {
            // TrustIssuer accepts only one CA, but a bundle can contain several. They are trusted in addition to the system's CAs.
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
        if (certificate is not X509Certificate2 shown || sent is null)
        {
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = tls.CreateChainPolicy()! };
        chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        foreach (var purpose in sent.ChainPolicy.ApplicationPolicy)
        {
            chain.ChainPolicy.ApplicationPolicy.Add(purpose);
        }

        return chain.Build(shown);
    }
}
