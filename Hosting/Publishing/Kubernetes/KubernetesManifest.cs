using System.Text.Json;
using System.Text.Json.Nodes;
using k8s;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Serializes Kubernetes objects as a multi-document YAML manifest.</summary>
/// <remarks>
/// The objects are converted to JSON, which gives each field its API name and type, and then written with <see cref="Yaml"/>, which quotes
/// every string that a parser might read as another type.
/// </remarks>
internal static class KubernetesManifest
{
    public static string Write(IEnumerable<IKubernetesObject> objects) =>
        Yaml.Write(objects.Select(item => ToYaml(JsonNode.Parse(KubernetesJson.Serialize(item))!)));

    /// <summary>Converts a JSON value to YAML. Empty lists are omitted, but empty objects such as <c>emptyDir</c> are preserved.</summary>
    private static object ToYaml(JsonNode node) => node switch
    {
        JsonObject { Count: 0 } => Yaml.Empty,
        // The models order their fields alphabetically. Put the name first so that list items are easier to read.
        JsonObject fields => Yaml.Map(fields.OrderBy(field => field.Key != "name"), field => (field.Key, ToYaml(field.Value!))),
        JsonArray items => items.Select(item => ToYaml(item!)).ToArray(),
        _ => node.GetValueKind() switch
        {
            JsonValueKind.String => node.GetValue<string>(),
            JsonValueKind.Number => node.GetValue<long>(),
            _ => node.GetValue<bool>(),
        },
    };
}
