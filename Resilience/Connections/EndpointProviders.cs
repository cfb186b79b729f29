using System.Net;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Gives each endpoint its own provider of defaults, which reaches the multiplexers that libraries create.</summary>
/// <remarks>The client has a list of providers but no factory, so an unassigned provider always waits for the next new endpoint.</remarks>
internal static class EndpointProviders
{
    /// <summary>The maximum number of endpoints, because providers can't be removed. Further endpoints keep the usual defaults.</summary>
    private const int MaxEndpoints = 1024;

    private static readonly Dictionary<EndPoint, RecoveryDefaults> Assigned = [];
    private static RecoveryDefaults? _unassigned;

    [ThreadStatic]
    private static bool _isHidden;

    public static void Register()
    {
        lock (Assigned)
        {
            if (_unassigned is null && Assigned.Count < MaxEndpoints && ForwardingDefaults.Create() is { } provider)
            {
                DefaultOptionsProvider.AddProvider(_unassigned = provider);
            }
        }
    }

    public static bool IsMatch(RecoveryDefaults provider, EndPoint endpoint)
    {
        lock (Assigned)
        {
            if (_isHidden)
            {
                return false;
            }

            if (provider == _unassigned && Assigned.TryAdd(endpoint, provider))
            {
                provider.Inner = GetOriginal([endpoint]);
                _unassigned = null;
                Register();
            }

            // Another thread can take the unassigned provider while this one is still reading the old list. It then shares a provider.
            return Assigned.TryGetValue(endpoint, out var owner)
                ? owner == provider
                : _unassigned is not null && GetOriginal([endpoint]) is var original
                    && (original == provider.Inner || (IsPlain(original) && IsPlain(provider.Inner)));
        }
    }

    public static bool IsPlain(DefaultOptionsProvider provider) => provider.GetType() == typeof(DefaultOptionsProvider);

    /// <summary>Returns the provider that the client would select without this package.</summary>
    public static DefaultOptionsProvider GetOriginal(EndPointCollection endpoints)
    {
        _isHidden = true;
        try
        {
            return DefaultOptionsProvider.GetProvider(endpoints);
        }
        finally
        {
            _isHidden = false;
        }
    }
}
