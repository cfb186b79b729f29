using Aspire.Hosting.Publishing;

namespace Hosting.Tests.Publishing;

/// <summary>
/// A stub for a resource from Aspire's Azure packages. Like the real resources, it doesn't add its well-known parameters, which have no
/// values, until it writes its manifest entry.
/// </summary>
internal class BicepStandIn : Resource, IResourceWithParameters
{
    public BicepStandIn(string name, string body, params string[] knownParameters)
        : base(name) => Annotations.Add(new ManifestPublishingCallbackAnnotation(context => WriteAsync(context, body, knownParameters)));

    public sealed override ResourceAnnotationCollection Annotations => base.Annotations;

    public IDictionary<string, object?> Parameters { get; } = new Dictionary<string, object?>(StringComparer.Ordinal);

    private Task WriteAsync(ManifestPublishingContext context, string body, string[] knownParameters)
    {
        foreach (var parameter in knownParameters)
        {
            Parameters.TryAdd(parameter, null);
        }

        context.Writer.WriteString("type", "azure.bicep.v0");
        context.Writer.WriteString("path", $"{Name}.module.bicep");
        context.Writer.WriteStartObject("params");
        foreach (var (key, value) in Parameters)
        {
            context.Writer.WriteString(key, (value as IManifestExpressionProvider)?.ValueExpression ?? $"{value}");
        }

        context.Writer.WriteEndObject();
        return File.WriteAllTextAsync(
            Path.Combine(Path.GetDirectoryName(context.ManifestPath)!, $"{Name}.module.bicep"),
            string.Concat(Parameters.Keys.Select(key => $"param {key} string\n")) + body);
    }
}

/// <summary>A stub for the resource that <c>AddAzureContainerAppEnvironment</c> adds.</summary>
internal sealed class ContainerAppsStandIn() : BicepStandIn("aca", string.Empty, "userPrincipalId"), IComputeEnvironmentResource;

/// <summary>A stub for a reference to a secret in an Azure Key Vault named <c>vault</c>.</summary>
internal sealed class VaultSecretStandIn(string name) : IValueProvider, IManifestExpressionProvider
{
    public string ValueExpression => $"{{vault.secrets.{name}}}";

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();
}
