using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Publishing.Azure;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Publishes a manifest and interprets it the way azd does. <see cref="EvaluateAsync"/> resolves the parameters of every Bicep file and
/// uses the Bicep CLI to compute the resulting Azure resources offline.
/// </summary>
internal sealed partial class AzdProject : IDisposable
{
    private const string ResourceGroup = "/subscriptions/00000000-0000-0000-0000-000000000001/resourceGroups/rg-test";

    private readonly PublishedApp _application = new();
    private readonly TemporaryDirectory _appHost = new();

    /// <summary>Gets the resources in the manifest, keyed by name.</summary>
    public JsonObject Entries { get; private set; } = [];

    /// <summary>Gets the values of azd parameters. A parameter that isn't listed has its default, or <c>value-of-NAME</c>.</summary>
    public Dictionary<string, string> Parameters { get; } = new(StringComparer.Ordinal);

    public string AppHostDirectory => _appHost.Path;

    public string Log => _application.Log;

    /// <summary>
    /// Gets a value indicating whether azd generates the environment and key vaults. It does so unless a Bicep entry has an empty
    /// <c>userPrincipalId</c> parameter.
    /// </summary>
    public bool AzdCreatesEnvironment => !Entries.Any(entry => (string?)entry.Value!["params"]?["userPrincipalId"] is "");

    /// <summary>Gets the names of the parameters that azd prompts for because they have no default value.</summary>
    public IEnumerable<string> Prompts =>
        Entries.Where(entry => entry.Value!["inputs"]?["value"] is { } input && input["default"] is null).Select(entry => entry.Key);

    /// <summary>
    /// Gets the outputs that azd saves after provisioning. An output is saved if a connection string, environment variable or service
    /// references it.
    /// </summary>
    public IEnumerable<string> ExportedOutputs => Entries
        .SelectMany(entry => GetValues(entry.Value!["env"]).Concat(GetValues(entry.Value["deployment"]?["params"]))
            .Append((string?)entry.Value["connectionString"] ?? string.Empty))
        .SelectMany(text => Reference().Matches(text)).Where(match => match.Groups["kind"].Value == "outputs")
        .Select(match => match.Groups["member"].Value);

    public string GetPath(JsonNode? path) => Path.GetFullPath(_application.GetPath((string)path!));

    public async Task PublishAsync(Action<IDistributedApplicationBuilder> configure)
    {
        var files = await _application.PublishAsync("manifest", builder =>
        {
            builder.Configuration["AppHost:Directory"] = AppHostDirectory;
            configure(builder);
        });
        Entries = JsonNode.Parse(files["aspire-manifest.json"])!["resources"]!.AsObject();

        // azd resolves these values even for a service that has its own Bicep file, and fails if any of them can't be resolved.
        foreach (var (name, entry) in Entries)
        {
            foreach (var text in GetValues(entry!["env"]).Append((string?)entry["connectionString"] ?? string.Empty))
            {
                Resolve(text, service: name);
            }
        }
    }

    /// <summary>
    /// Returns the resources that <c>azd up</c> would deploy, keyed by the part of the resource ID after <c>providers/</c>.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, JsonNode>> EvaluateAsync()
    {
        using var folder = new TemporaryDirectory();
        var main = new StringBuilder();
        foreach (var (name, entry) in Entries)
        {
            var deployment = entry!["deployment"];
            if ((deployment ?? entry) is var module && (string?)module["type"] == "azure.bicep.v0")
            {
                // The Bicep CLI doesn't evaluate expressions that depend on secure parameters.
                var text = await File.ReadAllTextAsync(GetPath(module["path"]));
                await File.WriteAllTextAsync(Path.Combine(folder.Path, $"{name}.bicep"), WithoutSecureParameters(text));
                main.Append(BuildModule(name, module["params"]!.AsObject(), isService: deployment is not null));
            }
        }

        await File.WriteAllTextAsync(Path.Combine(folder.Path, "main.bicep"), main.ToString());
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "main.bicepparam"), "using 'main.bicep'\n");
        await Tool.RunAsync(
            TargetTools.Bicep,
            ["snapshot", "main.bicepparam", "--subscription-id", ResourceGroup.Split('/')[2], "--resource-group", "rg-test",
                "--location", "westus"],
            folder.Path);
        var snapshot = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(folder.Path, "main.snapshot.json")))!;
        Assert.Empty(snapshot["diagnostics"]!.AsArray());
        return snapshot["predictedResources"]!.AsArray().ToDictionary(
            resource => ((string)resource!["id"]!).Replace($"{ResourceGroup}/providers/", string.Empty, StringComparison.Ordinal),
            resource => resource!,
            StringComparer.Ordinal);
    }

    public void Dispose()
    {
        _application.Dispose();
        _appHost.Dispose();
    }

    private static IEnumerable<string> GetValues(JsonNode? map) => map?.AsObject().Select(pair => (string)pair.Value!) ?? [];

    private static string WithoutSecureParameters(string bicep) => bicep.Replace("@secure()\n", string.Empty, StringComparison.Ordinal);

    /// <summary>Matches a manifest expression such as <c>{cache.outputs.hostName}</c>.</summary>
    [GeneratedRegex(@"\{(?<name>[\w-]+)\.(?<kind>\w+)\.?(?<member>[\w.-]*)\}", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Reference();

    private string BuildModule(string name, JsonObject parameters, bool isService)
    {
        var lines = parameters.Select(pair => $"    {pair.Key}: '{Resolve((string)pair.Value!, isService ? name : null)}'\n");
        return $"module {BicepText.ToIdentifier(name)} '{name}.bicep' = {{\n  name: '{name}'\n"
            + $"  params: {{\n{string.Concat(lines)}  }}\n}}\n";
    }

    /// <summary>Converts a manifest value to the contents of a Bicep string literal.</summary>
    /// <param name="text">The manifest value.</param>
    /// <param name="service">The service that is being deployed, or null during provisioning.</param>
    private string Resolve(string text, string? service) => Reference().Replace(text, match =>
    {
        var (name, member) = (match.Groups["name"].Value, match.Groups["member"].Value);
        var entry = Entries[name] ?? throw new InvalidOperationException($"The manifest has no resource for {match.Value}.");
        return ((string?)entry["type"], match.Groups["kind"].Value) switch
        {
            ("parameter.v0", "value") => Parameters.GetValueOrDefault(name)
                ?? (string?)entry["inputs"]?["value"]?["default"]?["value"] ?? $"value-of-{name}",
            ("annotated.string", "value") => Resolve((string)entry["value"]!, service),
            (_, "connectionString") => Resolve((string)entry["connectionString"]!, service),
            ("azure.bicep.v0", "outputs") => $"${{{BicepText.ToIdentifier(name)}.outputs.{member}}}",
            ("azure.bicep.v0", "secretOutputs") when AzdCreatesEnvironment && (string?)entry["params"]!["keyVaultName"] is "" => member,
            ("azure.bicep.v0", "secrets") when service is not null =>
                match.Value == text ? $"https://{name}.example/secrets/{member}" : $"value-of-{member}",
            ("project.v1" or "container.v1", "containerImage") when name == service => $"built.example/{name}",
            (_, "bindings") => member,
            _ => throw new InvalidOperationException($"azd can't resolve {match.Value}."),
        };
    });
}
