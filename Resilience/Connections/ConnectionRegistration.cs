using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Registers connection recovery.</summary>
internal static class ConnectionRegistration
{
    public static void Add(IServiceCollection services)
    {
        var host = new ConnectionHost();
        Hosts.Add(host);
        Hosts.Enter(host);
        MultiplexerDiscovery.Register();
        services.AddSingleton<IStartupFilter>(new RequestOwner(host));
        services.PostConfigureAll<ConfigurationOptions>(options => MultiplexerDiscovery.Observe(options, host));

        // Add the ConnectionHost only when the app is built. A temporary provider from BuildServiceProvider would otherwise dispose it.
        BuildHook.Add(services, built =>
        {
            built.AddSingleton(host.Bind).Insert(0, ServiceDescriptor.Singleton<IHostedService>(host.Bind));
            WatchClients(built, host);
        });
    }

    /// <summary>Watches each of the container's multiplexers from the time that it's created.</summary>
    private static void WatchClients(IServiceCollection services, ConnectionHost host)
    {
        foreach (var client in Registration.Find<IConnectionMultiplexer>(services))
        {
            if (client.Instance is IConnectionMultiplexer instance)
            {
                Watch(instance, client.Key);
            }
            else if (client.Factory is not null)
            {
                client.Replace((provider, key) => Watch((IConnectionMultiplexer)client.Create(provider, key), key));
            }
        }

        IConnectionMultiplexer Watch(IConnectionMultiplexer client, object? key)
        {
            var watchdog = host.Clients[$"{key}"] = host.Watch(client);
            watchdog?.IsRegistered = true;
            return client;
        }
    }

    /// <summary>Makes the host the owner of multiplexers that are created in requests, which don't inherit async-local values.</summary>
    private sealed class RequestOwner(ConnectionHost host) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(handle => context =>
        {
            Hosts.Enter(host);
            return handle(context);
        }));
    }
}
