using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Represents one machine's copy of an azd project. It publishes a manifest, and resolves the parameters of its Bicep files as azd does.
/// </summary>
internal sealed partial class AzdProject : IDisposable
{
    private readonly PublishedApp _application = new();
    private readonly TemporaryDirectory _appHost = new();

    /// <summary>Gets the resources in the manifest, keyed by name.</summary>
    public JsonObject Entries { get; private set; } = [];

    /// <summary>
    /// Gets the parameter values in azd's configuration. A missing one is generated and added, or else is <c>value-of-NAME</c>.
    /// </summary>
    public Dictionary<string, string> Parameters { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the parameter values from <c>azd env set</c>, which only provisioning reads.</summary>
    public Dictionary<string, string> Variables { get; } = new(StringComparer.Ordinal);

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
                Resolve(text, service: name, azure: null);
            }
        }
    }

    /// <summary>Does what <c>azd up</c> does, and returns a copy of the resulting resources.</summary>
    public async Task<IReadOnlyDictionary<string, JsonNode>> UpAsync(AzureMock azure)
    {
        var pending = Entries.Where(entry => (string?)entry.Value!["type"] == "azure.bicep.v0").ToList();
        while (pending.Count > 0)
        {
            var next = pending.First(entry => !GetValues(entry.Value!["params"]).SelectMany(text => Reference().Matches(text))
                .Any(match => pending.Exists(other => other.Key == match.Groups["name"].Value)));
            pending.Remove(next);
            await DeployAsync(azure, next.Key, next.Value!, service: null);
        }

        await DeployAsync(azure);
        return new Dictionary<string, JsonNode>(azure.Resources, StringComparer.Ordinal);
    }

    /// <summary>Does what <c>azd env refresh</c> and <c>azd deploy</c> do for the services that have a Bicep file.</summary>
    public async Task DeployAsync(AzureMock azure)
    {
        foreach (var (name, entry) in Entries.Where(entry => entry.Value!["deployment"] is not null))
        {
            await DeployAsync(azure, name, entry!["deployment"]!, service: name);
        }
    }

    public void Dispose()
    {
        _application.Dispose();
        _appHost.Dispose();
    }

    private static IEnumerable<string> GetValues(JsonNode? map) => map?.AsObject().Select(pair => (string)pair.Value!) ?? [];

    /// <summary>Matches a manifest expression such as <c>{cache.outputs.hostName}</c>.</summary>
    [GeneratedRegex(@"\{(?<name>[\w-]+)\.(?<kind>\w+)\.?(?<member>[\w.-]*)\}", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Reference();

    private async Task DeployAsync(AzureMock azure, string name, JsonNode module, string? service)
    {
        var parameters = new JsonObject();
        foreach (var (key, value) in module["params"]!.AsObject())
        {
            var text = (string)value!;
            var match = Reference().Match(text);
            parameters[key] = match.Value == text && match.Groups["kind"].Value == "outputs"
                ? azure.Outputs[match.Groups["name"].Value]![match.Groups["member"].Value]!.DeepClone()
                : key is "keyVaultName" or "containerAppEnvironmentId" && text is "" && AzdCreatesEnvironment ? $"{key}-of-{name}"
                : Resolve(text, service, azure);
        }

        await azure.DeployAsync(name, await File.ReadAllTextAsync(GetPath(module["path"])), parameters);
    }

    private string GetParameter(string name, JsonNode? defaults)
    {
        if (defaults?["generate"] is { } rules)
        {
            var alphabet = (bool?)rules["upper"] == false ? "abcdefgh01234567" : "abcdefghABCDEFGH01234567";
            Parameters.TryAdd(name, RandomNumberGenerator.GetString(alphabet, (int)rules["minLength"]!));
        }

        return Parameters.GetValueOrDefault(name) ?? (string?)defaults?["value"] ?? $"value-of-{name}";
    }

    /// <summary>Replaces the expressions in a manifest value.</summary>
    /// <param name="text">The manifest value.</param>
    /// <param name="service">The service that is being deployed, or null during provisioning.</param>
    /// <param name="azure">The resource group that has the outputs, or null to check only that the expressions are valid.</param>
    private string Resolve(string text, string? service, AzureMock? azure) => Reference().Replace(text, match =>
    {
        var (name, member) = (match.Groups["name"].Value, match.Groups["member"].Value);
        var entry = Entries[name] ?? throw new InvalidOperationException($"The manifest has no resource for {match.Value}.");
        return ((string?)entry["type"], match.Groups["kind"].Value) switch
        {
            ("parameter.v0", "value") when service is null && Variables.TryGetValue(name, out var value) => value,
            ("parameter.v0", "value") => GetParameter(name, entry["inputs"]?["value"]?["default"]),
            ("annotated.string" or "value.v0", "value") => Resolve((string)entry["value"]!, service, azure),
            (_, "connectionString") => Resolve((string)entry["connectionString"]!, service, azure),
            ("azure.bicep.v0", "outputs") => azure is null ? member : (string)azure.Outputs[name]![member]!,
            ("azure.bicep.v0", "secretOutputs") when AzdCreatesEnvironment && (string?)entry["params"]!["keyVaultName"] is "" => member,
            ("azure.bicep.v0", "secrets") when service is not null =>
                match.Value == text ? $"https://{name}.example/secrets/{member}" : $"value-of-{member}",
            ("project.v1" or "container.v1", "containerImage") when name == service => $"built.example/{name}",
            (_, "bindings") => member,
            _ => throw new InvalidOperationException($"azd can't resolve {match.Value}."),
        };
    });
}
