using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Decides which of a process's hosts owns a multiplexer that isn't in a container.</summary>
internal static class Hosts
{
    private static readonly AsyncLocal<ConnectionHost?> Current = new();
    private static readonly ConditionalWeakTable<IHost, object?> WithoutPackage = [];
    private static readonly List<ConnectionHost> WithPackage = [];

    public static bool HasAny => Latest is not null;

    private static ConnectionHost? Latest
    {
        get
        {
            lock (WithPackage)
            {
                return WithPackage.FindLast(host => !host.IsDisposed);
            }
        }
    }

    public static void Add(ConnectionHost host)
    {
        lock (WithPackage)
        {
            WithPackage.RemoveAll(other => other.IsDisposed);
            WithPackage.Add(host);
        }
    }

    /// <summary>Makes a host the owner of the multiplexers that the calling code creates from now on.</summary>
    public static void Enter(ConnectionHost? host) => Current.Value = host;

    /// <summary>Records that a host has been built, whether or not it uses the package.</summary>
    public static void OnBuilt(IHost host)
    {
        Enter(host.Services.GetService<ConnectionHost>());
        if (Current.Value is null)
        {
            WithoutPackage.AddOrUpdate(host, null);
        }
    }

    /// <summary>Watches a multiplexer for the host that created it. If that's unknown, all hosts must use the package.</summary>
    public static void Adopt(ConnectionMultiplexer multiplexer)
    {
        if (Current.Value is { IsDisposed: false } owner)
        {
            owner.Watch(multiplexer);
        }
        else if (!WithoutPackage.Any(host => IsAlive(host.Key)))
        {
            Latest?.Watch(multiplexer, isOwner: false);
        }
    }

    private static bool IsAlive(IHost host)
    {
        try
        {
            return host.Services.GetService<IHostApplicationLifetime>() is { ApplicationStopped.IsCancellationRequested: false };
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
