using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Reads the settings for <c>aspire deploy</c> and <c>aspire destroy</c> from the AppHost's configuration.</summary>
internal sealed class DeploymentSettings(IConfiguration configuration)
{
    public const string TargetKey = "Deployment:Target";
    public const string ContextKey = "Deployment:KubernetesContext";
    public const string RegistryKey = "Deployment:Registry";
    public const string TimeoutKey = "Deployment:Timeout";
    public const string IdKey = "Deployment:Id";
    public const string AdoptKey = "Deployment:Adopt";

    /// <summary>
    /// The default deployment timeout. This matches the time that the published health checks allow for a server to load its data.
    /// </summary>
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum deployment timeout. The limit rejects plain numbers such as <c>60</c>, which <see cref="TimeSpan"/> parses as days.
    /// </summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(12);

    /// <summary>Gets the name of the deployment target, or null if the user hasn't chosen one.</summary>
    public string? Target => Find(TargetKey);

    /// <summary>Gets the Kubernetes context, or null to use kubectl's current context.</summary>
    public string? KubernetesContext => Find(ContextKey);

    /// <summary>Gets the registry that built images are pushed to for Kubernetes, or null if none is configured.</summary>
    public string? Registry => Find(RegistryKey)?.TrimEnd('/');

    /// <summary>
    /// Gets the timeout for each command that changes the deployment and for each wait for nodes or apps to become healthy.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The setting isn't a valid duration.</exception>
    public TimeSpan Timeout => Find(TimeoutKey) is not { } text ? DefaultTimeout
        : TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var timeout) && timeout > TimeSpan.Zero && timeout <= MaxTimeout
            ? timeout
            : throw new DistributedApplicationException(
                $"{TimeoutKey}: '{text}' isn't a valid duration of at most {MaxTimeout.TotalHours} hours. Use hh:mm:ss, such as 00:20:00.");

    /// <summary>Gets the ID that distinguishes this AppHost's deployments from those of others, or null to use the default.</summary>
    /// <exception cref="DistributedApplicationException">The setting isn't a valid ID.</exception>
    public string? Id => Find(IdKey) is not { } id ? null
        : id == PublishedName.Normalize(id) ? id
        : throw new DistributedApplicationException($"{IdKey}: '{id}' isn't a valid ID. Use lowercase letters, digits and hyphens.");

    /// <summary>Gets a value indicating whether an existing deployment that has no recorded owner belongs to this AppHost.</summary>
    /// <exception cref="DistributedApplicationException">The setting isn't a Boolean.</exception>
    public bool Adopts => Find(AdoptKey) is { } text && (bool.TryParse(text, out var adopts)
        ? adopts
        : throw new DistributedApplicationException($"{AdoptKey}: '{text}' isn't valid. Use true or false."));

    private string? Find(string key) => configuration[key] is { Length: > 0 } value ? value : null;
}
