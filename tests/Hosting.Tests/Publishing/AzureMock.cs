using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Publishing.Azure;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Represents a resource group. It evaluates Bicep files offline, and keeps their resources between deployments.</summary>
/// <remarks>
/// The Bicep CLI doesn't evaluate secure parameters, <c>@onlyIfNotExists</c> or reads of deployed resources. This class rewrites a file so
/// that it reads the deployed resources from a parameter.
/// </remarks>
internal sealed partial class AzureMock : IDisposable
{
    private const string Prefix = $"/subscriptions/{BicepServer.Subscription}/resourceGroups/{BicepServer.ResourceGroup}/providers/";
    private const string CreatedOnce = "created-once";
    private const int RegexTimeoutMilliseconds = 5000;

    private readonly Lazy<BicepServer> _bicep = new(() => new());
    private readonly TemporaryDirectory _folder = new();
    private int _evaluations;

    /// <summary>Gets the deployed resources, keyed by the part of the resource ID after <c>providers/</c>.</summary>
    public Dictionary<string, JsonNode> Resources { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the outputs of each deployment, keyed by its name.</summary>
    public Dictionary<string, JsonNode?> Outputs { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the value that a container app's environment variable has, which can come from a secret.</summary>
    public string? GetVariable(string app, string name)
    {
        var properties = Resources[$"Microsoft.App/containerApps/{app}"]["properties"]!;
        var variable = FindByName(properties["template"]!["containers"]![0]!["env"], name);
        return (string?)(variable["value"] ?? FindByName(properties["configuration"]!["secrets"], (string?)variable["secretRef"])["value"]);
    }

    public static JsonNode FindByName(JsonNode? list, string? name) => list!.AsArray().Single(item => (string?)item!["name"] == name)!;

    public async Task DeployAsync(string name, string bicep, JsonObject parameters)
    {
        // Leave out the agent, which would make every evaluation slow.
        bicep = Agent().Replace(bicep, "#agent");
        var createdOnce = CreateOnce().Matches(bicep).Select(match => match.Groups["symbol"].Value).ToArray();
        var text = CreateOnce().Replace(bicep, $"${{declaration}}  kind: '{CreatedOnce}'\n")
            .Replace("@secure()\n", string.Empty, StringComparison.Ordinal);
        if (createdOnce.Length > 0)
        {
            foreach (var (id, resource) in GetResources(await EvaluateAsync(text, parameters)).Where(one => IsCreatedOnce(one.Resource)))
            {
                Resources.TryAdd(id, resource);
            }
        }

        text = ListSecrets().Replace(text, "azure[${symbol}.id].properties.configuration.secrets");
        text = Read().Replace(text, read => createdOnce.Contains(read.Groups["symbol"].Value, StringComparer.Ordinal)
            ? read.Result("azure[${resource}.id].${property}")
            : read.Value);
        var snapshot = await EvaluateAsync(text, parameters);
        foreach (var (id, resource) in GetResources(snapshot).Where(one => !IsCreatedOnce(one.Resource)))
        {
            Resources[id] = resource;
        }

        Outputs[name] = snapshot["outputs"];
    }

    public void Dispose()
    {
        if (_bicep.IsValueCreated)
        {
            _bicep.Value.Dispose();
        }

        _folder.Dispose();
    }

    private static bool IsCreatedOnce(JsonNode resource) => (string?)resource["kind"] == CreatedOnce;

    /// <summary>Copies a resource without a node's scripts, because they exceed the size limit of a Bicep string.</summary>
    private static JsonNode WithoutScript(JsonNode resource)
    {
        var copy = resource.DeepClone();
        (copy["properties"]?["configuration"]?["secrets"] as JsonArray)?.RemoveAll(
            secret => ((string)secret!["name"]!).Contains("script", StringComparison.Ordinal));
        return copy;
    }

    private static IEnumerable<(string Id, JsonNode Resource)> GetResources(JsonNode snapshot) =>
        snapshot["predictedResources"]!.AsArray().Select(resource => (((string)resource!["id"]!).Split(Prefix)[^1], resource));

    [GeneratedRegex("#agent [A-Za-z0-9+/=]+", RegexOptions.None, RegexTimeoutMilliseconds)]
    private static partial Regex Agent();

    [GeneratedRegex(@"@onlyIfNotExists\(\)\n(?<declaration>resource (?<symbol>\w+) .*\n)", RegexOptions.None, RegexTimeoutMilliseconds)]
    private static partial Regex CreateOnce();

    [GeneratedRegex(@"(?<symbol>\w+)!?\.listSecrets\(\)\.value", RegexOptions.None, RegexTimeoutMilliseconds)]
    private static partial Regex ListSecrets();

    [GeneratedRegex(
        @"(?<resource>(?<symbol>\w+)(\[index\])?)\.(?<property>tags|sku|location|properties)",
        RegexOptions.ExplicitCapture,
        RegexTimeoutMilliseconds)]
    private static partial Regex Read();

    private async Task<JsonNode> EvaluateAsync(string bicep, JsonObject parameters)
    {
        var path = Path.Combine(_folder.Path, $"{++_evaluations}");
        var deployed = new JsonObject(Resources.Select(one => KeyValuePair.Create(Prefix + one.Key, (JsonNode?)WithoutScript(one.Value))));
        var lines = parameters.Append(new("azure", deployed))
            .Select(one => $"param {one.Key} = json({BicepText.Quote(one.Value!.ToJsonString())})\n");
        await File.WriteAllTextAsync($"{path}.bicep", $"param azure object\n{bicep}");
        await File.WriteAllTextAsync($"{path}.bicepparam", $"using '{_evaluations}.bicep'\n{string.Concat(lines)}");
        var snapshot = await _bicep.Value.SnapshotAsync($"{path}.bicepparam");
        Assert.Empty(snapshot["diagnostics"]!.AsArray());
        return snapshot;
    }
}
