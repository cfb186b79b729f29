using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Resilience.Connections;

namespace RedisTopologies.Resilience;

/// <summary>Changes an app's services when its host is built, because service defaults run before the app registers its caches.</summary>
/// <remarks>
/// The hook uses the same diagnostic event as WebApplicationFactory. The alternative, ConfigureContainer, would replace a worker's
/// service provider factory, and runs too late for containers such as Autofac.
/// </remarks>
internal static class BuildHook
{
    private static readonly Lazy<IDisposable> Subscription = new(() => DiagnosticListener.AllListeners.Subscribe(new Observer()));

    public static void Add(IServiceCollection services, Action<IServiceCollection> change)
    {
        _ = Subscription.Value;
        services.AddSingleton(new Change(change));
    }

    private static void Apply(IServiceCollection services)
    {
        foreach (var descriptor in services.Where(service => service.ServiceType == typeof(Change)).ToArray())
        {
            services.Remove(descriptor);
            ((Change)descriptor.ImplementationInstance!).Action(services);
        }
    }

    private sealed record Change(Action<IServiceCollection> Action);

    private sealed class Observer : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
    {
        public void OnNext(DiagnosticListener value)
        {
            if (value.Name == "Microsoft.Extensions.Hosting")
            {
                // The host disposes the listener after it's built, which ends this subscription.
                _ = value.Subscribe(this);
            }
        }

        public void OnNext(KeyValuePair<string, object?> value)
        {
            if (value is { Key: "HostBuilding", Value: IHostBuilder builder })
            {
                builder.ConfigureServices(Apply);
            }
            else if (value is { Key: "HostBuilt", Value: IHost host })
            {
                Hosts.OnBuilt(host);
            }
        }

        public void OnCompleted()
        {
        }

        public void OnError(Exception error)
        {
        }
    }
}
