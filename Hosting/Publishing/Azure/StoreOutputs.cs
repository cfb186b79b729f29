using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Passes stored secrets to other Azure resources, in place of the values that azd has on the deploying machine.</summary>
/// <remarks>
/// A resource's Bicep parameter refers to a secure output of a file that reads the <see cref="SecretStore"/>. The reference is replaced in
/// the written manifest entry, because Aspire's resources reset their parameters whenever they write it.
/// </remarks>
internal static class StoreOutputs
{
    private const string EntryName = "redisstore-outputs";

    /// <summary>Makes a resource get the stored value for each Bicep parameter whose whole value is one of the secrets.</summary>
    public static void Redirect(IResourceWithParameters resource, IReadOnlyCollection<ParameterResource> secrets)
    {
        var write = resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().Last().Callback!;
        resource.Annotations.Add(new ManifestPublishingCallbackAnnotation(context => WriteAsync(resource, secrets, write, context)));
    }

    /// <summary>Creates the manifest entry that has an output for each secret.</summary>
    public static ManifestEntry CreateEntry(IReadOnlyCollection<ParameterResource> secrets)
    {
        var parameters = new BicepParameters();
        var values = new BicepValues(parameters, secrets);
        var outputs = string.Concat(
            secrets.Select(secret => $"\n@secure()\noutput {GetOutput(secret)} string = {values.WriteStored(secret.Name)}\n"));
        var text = $$"""
            // Reads the stored secrets that other Azure resources use.
            #disable-next-line no-unused-params
            {{parameters}}{{values.Declarations}}{{outputs}}
            """;
        return new(EntryName, context => BicepEntry.WriteAsync(context, "redis-secrets-outputs.bicep", text, parameters.Values));
    }

    private static string GetOutput(ParameterResource secret) => BicepText.ToIdentifier(secret.ValueExpression);

    private static async Task WriteAsync(
        IResourceWithParameters resource,
        IReadOnlyCollection<ParameterResource> secrets,
        Func<ManifestPublishingContext, Task> write,
        ManifestPublishingContext context)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            await write(new(context.ExecutionContext, context.ManifestPath, writer, context.CancellationToken)).ConfigureAwait(false);
            writer.WriteEndObject();
        }

        var entry = JsonNode.Parse(buffer.WrittenSpan)!.AsObject();
        foreach (var (name, value) in entry["params"]?.AsObject().ToArray() ?? [])
        {
            if (secrets.FirstOrDefault(secret => secret.ValueExpression == value?.ToString()) is { } stored)
            {
                entry["params"]![name] = $"{{{EntryName}.outputs.{GetOutput(stored)}}}";
            }
        }

        // The temporary context has discarded the entries that the parameters and the connection string refer to, so add them again.
        foreach (var reference in resource.Parameters.Values)
        {
            context.TryAddDependentResources(reference);
        }

        if (resource is IResourceWithConnectionString && entry.Remove("connectionString"))
        {
            context.WriteConnectionString(resource);
        }

        foreach (var (name, property) in entry)
        {
            context.Writer.WritePropertyName(name);
            JsonSerializer.Serialize(context.Writer, property);
        }
    }
}
