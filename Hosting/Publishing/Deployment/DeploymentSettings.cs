using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>The settings of <c>aspire deploy</c> and <c>aspire destroy</c>, read from the AppHost's configuration.</summary>
internal sealed class DeploymentSettings(IConfiguration configuration)
{
    public const string TargetKey = "Deployment:Target";
    public const string ContextKey = "Deployment:KubernetesContext";
    public const string RegistryKey = "Deployment:Registry";
    public const string TimeoutKey = "Deployment:Timeout";

    /// <summary>The time that the published health checks give a server to load its data.</summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Catches a plain number such as <c>60</c>, which <see cref="TimeSpan"/> parses as days.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(12);

    /// <summary>The name of the target, or null if the user hasn't chosen one.</summary>
    public string? Target => Find(TargetKey);

    /// <summary>The Kubernetes context, or null for kubectl's current context.</summary>
    public string? KubernetesContext => Find(ContextKey);

    /// <summary>The registry to which built images are pushed for Kubernetes, or null.</summary>
    public string? Registry => Find(RegistryKey)?.TrimEnd('/');

    /// <summary>The limit for each command that changes the deployment, and for each wait until nodes or apps are healthy.</summary>
    /// <exception cref="DistributedApplicationException">The setting isn't a valid duration.</exception>
    public TimeSpan Timeout => Find(TimeoutKey) is not { } text ? DefaultTimeout
        : TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var timeout) && timeout > TimeSpan.Zero && timeout <= MaxTimeout
            ? timeout
            : throw new DistributedApplicationException(
                $"{TimeoutKey}: '{text}' isn't a duration of up to {MaxTimeout.TotalHours} hours. Use hh:mm:ss, such as 00:20:00.");

    private string? Find(string key) => configuration[key] is { Length: > 0 } value ? value : null;
}
