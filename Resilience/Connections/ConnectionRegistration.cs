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
    }

    private static void ConfigureClients(IServiceCollection services)
    {
        // Aspire's configuration binder makes the default backlog policy explicit. A placeholder distinguishes that from the app's choice.
        var placeholder = new BacklogPolicy { QueueWhileDisconnected = true };
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<ConfigurationOptions>>(
            new ConfigureNamedOptions<ConfigurationOptions>(name: null, options => options.BacklogPolicy = placeholder)));
        services.AddSingleton<IPostConfigureOptions<ConfigurationOptions>>(provider =>
            new PostConfigureOptions<ConfigurationOptions>(name: null, options =>
            {
                if (options.BacklogPolicy == placeholder && placeholder.QueueWhileDisconnected)
                {
                    options.BacklogPolicy = null!;
                }

                // Without an endpoint, reading Defaults would permanently select the wrong provider.
                if (options.EndPoints.Count > 0 && ForwardingDefaults.Create() is { } defaults)
                {
                    defaults.Inner = options.Defaults is RecoveryDefaults shared ? shared.Inner : options.Defaults;
                    defaults.Host = provider.GetRequiredService<ConnectionHost>();
                    options.Defaults = defaults;
                }
            }));
    }
}
