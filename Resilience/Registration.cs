using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Resilience;

/// <summary>A singleton's registration, whether or not it's keyed.</summary>
internal sealed class Registration(IServiceCollection services, ServiceDescriptor descriptor)
{
    public object? Key => descriptor.ServiceKey;

    public object? Instance => descriptor.IsKeyedService ? descriptor.KeyedImplementationInstance : descriptor.ImplementationInstance;

    public Delegate? Factory => descriptor.IsKeyedService ? descriptor.KeyedImplementationFactory : descriptor.ImplementationFactory;

    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)]
    public Type? Type => descriptor.IsKeyedService ? descriptor.KeyedImplementationType : descriptor.ImplementationType;

    /// <summary>Gets the descriptor that has taken this one's place, if any.</summary>
    public ServiceDescriptor? Replacement { get; private set; }

    public static Registration[] Find<TService>(IServiceCollection services) =>
    [
        .. from service in services
           where service.ServiceType == typeof(TService) && service.Lifetime == ServiceLifetime.Singleton
           select new Registration(services, service),
    ];

    /// <summary>Creates the service as the container would have.</summary>
    public object Create(IServiceProvider provider, object? key) => Factory switch
    {
        Func<IServiceProvider, object> create => create(provider),
        Func<IServiceProvider, object?, object> create => create(provider, key),
        _ => Instance ?? ActivatorUtilities.CreateInstance(provider, Type!),
    };

    public void Replace(Func<IServiceProvider, object?, object> factory) =>
        services[services.IndexOf(descriptor)] = Replacement = ServiceDescriptor.KeyedSingleton(descriptor.ServiceType, Key, factory);
}
