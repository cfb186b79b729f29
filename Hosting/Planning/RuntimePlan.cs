using System.Net;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning;

/// <summary>
/// Describes how a topology would run on this machine. Creating the plan probes for installed software but doesn't add resources or reserve
/// ports.
/// </summary>
/// <param name="Decision">Whether the nodes run as containers or processes.</param>
/// <param name="Directory">The directory of the topology.</param>
/// <param name="SavedState">The state that the previous run saved, or null.</param>
/// <param name="AnnounceAddress">The address that the nodes announce to each other and to clients.</param>
/// <param name="Tls">
/// The TLS configuration, or null if TLS is disabled. It is evaluated lazily because probing for TLS support starts a server.
/// </param>
internal sealed record RuntimePlan(
    RuntimeDecision Decision, TopologyDirectory Directory, PersistedState? SavedState, IPAddress AnnounceAddress, Lazy<TlsPlan?> Tls)
{
    /// <summary>Gets a value indicating whether the nodes keep running after the AppHost exits.</summary>
    public bool IsPersistent { get; private init; }

    /// <summary>Creates a runtime plan from the current settings of a topology.</summary>
    /// <exception cref="DistributedApplicationException">The settings conflict with each other or with the saved state.</exception>
    public static RuntimePlan Create(RedisTopologyResource topology)
    {
        var settings = topology.Settings;
        if (topology.SettingsError is { } error)
        {
            throw new DistributedApplicationException($"{topology.Name}: {error}");
        }

        var directory = new TopologyDirectory(settings.DataDirectory ?? topology.TemporaryPath, topology.Name, settings.PersistsData);
        var saved = directory.ReadState(topology.Mode);
        var decision = RuntimeDecision.Decide(settings, saved?.Runtime, topology.HasLocalAgents ? topology.GetRuntimeImage() : null);
        if (topology.SupportsBothServers && settings.Modules.Count == 0)
        {
            decision = decision.WithRaftNodeFallback(settings, executable => Machine.ServerProgram(executable).Error);
        }

        var announced = settings.AnnounceAddress ?? IPAddress.Loopback;
        decision = decision with { Error = decision.Error ?? ValidateModules(settings, decision) };
        return new RuntimePlan(decision, directory, saved, announced, new(() => TlsPlan.Decide(topology, decision, announced)))
        {
            IsPersistent = NodeLifetime.IsPersistent(topology),
        };
    }

    private static string? ValidateModules(TopologySettings settings, RuntimeDecision decision) =>
        !decision.IsContainer && settings.Modules.Find(module => !File.Exists(module)) is { } missing
            ? $"the module {missing} doesn't exist on this machine, and the nodes run as processes. Install the module, or start a "
                + "container runtime and use an image that includes it"
            : null;
}
