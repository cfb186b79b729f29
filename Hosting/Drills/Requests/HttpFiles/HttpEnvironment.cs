using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Provides the variables that are defined outside an <c>.http</c> file.</summary>
internal sealed partial class HttpEnvironment
{
    public const string Shared = "$shared";

    /// <summary>The environment files of Visual Studio and Rider. Later ones take precedence.</summary>
    private static readonly string[] Files = ["http-client.env.json", "http-client.env.json.user", "http-client.private.env.json"];

    private static readonly string[] DefaultNames = ["local", "localhost", "dev", "development"];
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly Dictionary<string, Dictionary<string, JsonElement>> _environments = new(StringComparer.OrdinalIgnoreCase);
    private readonly Lazy<ILookup<string, string>> _dotenv;
    private readonly Lazy<IConfiguration?> _userSecrets;
    private readonly string? _name;

    /// <summary>Initializes a new instance from the nearest environment files.</summary>
    /// <exception cref="DistributedApplicationException">The files have environments, but not the specified one.</exception>
    public HttpEnvironment(HttpDirectory directory, string? name, Action<string> warn)
    {
        (Directory, IsExplicit, _dotenv, _userSecrets) = (directory, name is not null, new(ReadDotenv), new(ReadUserSecrets));
        Load(directory.Find(".vscode/settings.json"), "rest-client.environmentVariables", warn);
        Array.ForEach(Files, file => Load(directory.Find(file), section: null, warn));
        string[] names = [.. _environments.Keys.Where(one => one != Shared)];
        _name = name ?? (names is [var only] ? only : Array.Find(DefaultNames, _environments.ContainsKey));
        if (name is not null && names.Length > 0 && !_environments.ContainsKey(name))
        {
            throw new DistributedApplicationException($"There is no environment '{name}'. Specify one of: {string.Join(", ", names)}.");
        }
    }

    public HttpDirectory Directory { get; }

    /// <summary>Gets a value indicating whether the user selected the environment.</summary>
    public bool IsExplicit { get; }

    public Func<string, string?> GetProcessVariable { get; init; } = Environment.GetEnvironmentVariable;

    [GeneratedRegex(
        """^\s*(export\s+)?(?<name>[\w.-]+)\s*=\s*("(?<value>.*)"|'(?<value>.*)'|(?<value>.*?))(\s+#.*)?\s*$""",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex DotenvLine { get; }

    [GeneratedRegex(@"<UserSecretsId>\s*(?<id>[\w.-]+)\s*<", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex UserSecretsId { get; }

    /// <summary>Returns the value that a variable has in the process's environment. CI sets a secret that it lacks to empty text.</summary>
    public string? GetOverride(string name) => GetProcessVariable(GetOverrideName(name)) is { Length: > 0 } value ? value : null;

    public string? GetValue(string name) => GetValue(Find(_name, name) ?? Find(Shared, name));

    public string? GetSharedValue(string name) => GetValue(Find(Shared, name));

    public string? GetDotenvValue(string name) => _dotenv.Value[name].LastOrDefault() ?? GetProcessVariable(name);

    /// <summary>Explains how to supply a variable that has no value.</summary>
    public string DescribeMissing(string name)
    {
        var other = _environments.Keys.FirstOrDefault(one => GetValue(Find(one, name)) is not null);
        var advice = GetSecretName(Find(_name, name) ?? Find(Shared, name)) is { } secret ? $"Set the project's user secret '{secret}'"
            : other is not null ? $"Select an environment that has it, as in '--env {other}'"
            : $"Add it to \"{_name ?? Shared}\" in {Files[1]}";
        return $"the variable '{name}' has no value. {advice}, or set the environment variable {GetOverrideName(name)}, for example in CI";
    }

    private static string GetOverrideName(string name) =>
        "DRILL_VAR_" + string.Concat(name.Select(one => char.IsAsciiLetterOrDigit(one) ? char.ToUpperInvariant(one) : '_'));

    private static JsonProperty[] GetProperties(JsonElement? element) =>
        element is { ValueKind: JsonValueKind.Object } value ? [.. value.EnumerateObject()] : [];

    private static JsonElement? GetProperty(JsonElement? element, string name) =>
        element is { ValueKind: JsonValueKind.Object } parent && parent.TryGetProperty(name, out var value) ? value : null;

    private static string? GetSecretName(JsonElement? value) =>
        $"{GetProperty(value, "provider")}".Equals("AspnetUserSecrets", StringComparison.OrdinalIgnoreCase)
            ? $"{GetProperty(value, "secretName")}"
            : null;

    private JsonElement? Find(string? environment, string name) =>
        _environments.GetValueOrDefault(environment ?? Shared)?.TryGetValue(name, out var value) == true ? value : null;

    private string? GetValue(JsonElement? value) => value?.ValueKind switch
    {
        null or JsonValueKind.Null => null,
        JsonValueKind.String => value.Value.GetString(),
        JsonValueKind.Object => GetSecretName(value) is { } secret ? _userSecrets.Value?[secret] : null,
        _ => value.Value.GetRawText(),
    };

    private void Load(string? path, string? section, Action<string> warn)
    {
        try
        {
            var root = JsonElement.Parse(path is null ? "{}" : HttpDirectory.ReadText(path), Lenient);
            foreach (var environment in GetProperties(section is null ? root : GetProperty(root, section))
                .Where(one => one.Value.ValueKind == JsonValueKind.Object))
            {
                _environments.TryAdd(environment.Name, new(StringComparer.OrdinalIgnoreCase));
                Array.ForEach(GetProperties(environment.Value), one => _environments[environment.Name][one.Name] = one.Value);
            }
        }
        catch (JsonException failure)
        {
            warn($"{path} is ignored, because line {failure.LineNumber + 1} isn't valid JSON.");
        }
        catch (UnusableRequestException failure)
        {
            warn($"{failure.Message}. Its variables are ignored.");
        }
    }

    private ILookup<string, string> ReadDotenv() =>
        (Directory.Find($".env.{_name}", ".env") is { } path ? HttpDirectory.ReadText(path).Split('\n') : [])
        .Select(line => DotenvLine.Match(line)).Where(match => match.Success)
        .ToLookup(match => match.Groups["name"].Value, match => match.Groups["value"].Value);

    private IConfiguration? ReadUserSecrets()
    {
        try
        {
            var project = Directory.Ancestors.SelectMany(parent => System.IO.Directory.EnumerateFiles(parent, "*.??proj")).FirstOrDefault();
            return project is not null && UserSecretsId.Match(HttpDirectory.ReadText(project)).Groups["id"] is { Success: true } id
                ? new ConfigurationBuilder().AddJsonFile(PathHelper.GetSecretsPathFromSecretsId(id.Value), optional: true).Build()
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UnusableRequestException("the project's user secrets can't be read. Check them with 'dotnet user-secrets list'");
        }
    }
}
