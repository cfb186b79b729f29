using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Registers connection recovery.</summary>
internal static class ConnectionRegistration
{
    public static void Add(IServiceCollection services)
    {
        EndpointProviders.Register();
        services.AddSingleton<ConnectionHost>();
        services.AddHostedService(provider => provider.GetRequiredService<ConnectionHost>());
        BuildHook.Add(services, ConfigureClients);

        // Also wrap clients that the app resolves from its own service provider before the host is built.
        PostConfigure(services, (options, host) =>
        {
            if (options is { EndPoints.Count: > 0 } && options.Defaults is RecoveryDefaults)
            {
                Wrap(options, host);
            }
        });
    }

    private static void ConfigureClients(IServiceCollection services)
    {
        // Aspire's configuration binder makes the default backlog policy explicit. A placeholder distinguishes that from the app's choice.
        var placeholder = new BacklogPolicy { QueueWhileDisconnected = true };
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<ConfigurationOptions>>(
            new ConfigureNamedOptions<ConfigurationOptions>(name: null, options => options.BacklogPolicy = placeholder)));
        PostConfigure(services, (options, host) =>
        {
            var isDefault = options.BacklogPolicy == placeholder && placeholder.QueueWhileDisconnected;
            options.BacklogPolicy = isDefault ? null! : options.BacklogPolicy;

            // Skip options that have no endpoints yet. Defaults selects a provider by endpoint on first use, and caches the result.
            if (options.EndPoints.Count > 0)
            {
                Wrap(options, host)?.HasExplicitBacklog = !isDefault;
            }
        });
    }

    private static void PostConfigure(IServiceCollection services, Action<ConfigurationOptions, ConnectionHost> action) =>
        services.AddSingleton<IPostConfigureOptions<ConfigurationOptions>>(provider =>
            new PostConfigureOptions<ConfigurationOptions, ConnectionHost>(null, provider.GetRequiredService<ConnectionHost>(), action));

    private static RecoveryDefaults? Wrap(ConfigurationOptions options, ConnectionHost host)
    {
        if (options.Defaults is not RecoveryDefaults { Host: not null } && ForwardingDefaults.Create() is { } defaults)
        {
            (defaults.Inner, defaults.Host) = (options.Defaults is RecoveryDefaults shared ? shared.Inner : options.Defaults, host);
            options.Defaults = defaults;
            options.BeforeSocketConnect += defaults.Subscribers.Add;
        }

        return options.Defaults as RecoveryDefaults;
    }
}
