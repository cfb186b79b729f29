using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Looks up parameter values in azd's environment files.</summary>
/// <remarks>azd doesn't pass these values to the AppHost.</remarks>
internal static partial class AzdParameters
{
    private const string Folder = ".azure";
    private const string ConfigurationFile = "config.json";
    private const string VariablesFile = ".env";

    /// <summary>
    /// Returns the environment variable that azd reads a parameter from, such as <c>AZURE_MY_CACHE_CONNECTIONSTRING</c> for
    /// <c>myCache-connectionstring</c>.
    /// </summary>
    public static string GetVariableName(string parameter) =>
        $"AZURE_{WordBoundary().Replace(parameter, "_").Replace('-', '_').ToUpperInvariant()}";

    /// <summary>
    /// Returns the path of an azd environment file that sets the parameter, or null if there is none. The value isn't returned because azd
    /// stores secrets elsewhere.
    /// </summary>
    /// <remarks>All environments are searched. In the worst case, azd prompts for a value that the current one doesn't have.</remarks>
    /// <param name="directory">The AppHost directory.</param>
    /// <param name="parameter">The parameter name.</param>
    public static string? FindFile(string directory, string parameter) =>
        GetEnvironments(directory).SelectMany(environment => FindFiles(environment, parameter)).FirstOrDefault();

    /// <summary>Throws if the user has set a parameter in one place, but azd would use another value from another place.</summary>
    /// <remarks>This method checks the selected azd environment, because the AppHost doesn't get azd's <c>-e</c> option.</remarks>
    /// <exception cref="DistributedApplicationException">azd would ignore a value.</exception>
    public static void RejectHiddenValue(IConfiguration configuration, string parameter)
    {
        var environment = GetEnvironments(configuration["AppHost:Directory"]!).FirstOrDefault(one => IsSelected(one, configuration));
        if (environment is not null && FindConflict(environment, parameter, configuration[GetVariableName(parameter)]) is { } conflict)
        {
            throw new DistributedApplicationException(
                $"{parameter}: {conflict} Remove the one that you don't want. To deploy another environment, run azd env select.");
        }
    }

    private static bool IsSelected(string environment, IConfiguration configuration) =>
        Path.GetFileName(environment) == (configuration["AZURE_ENV_NAME"] is { Length: > 0 } name
            ? name
            : ReadConfiguration(Path.GetDirectoryName(environment)!)?["defaultEnvironment"]?.ToString());

    private static string? FindConflict(string environment, string parameter, string? shell)
    {
        var (variable, file) = (GetVariableName(parameter), ReadVariables(environment));
        var configured = ReadConfiguration(environment, parameter)?.ToString();
        var isGenerated = configured is not null
            && (configured.StartsWith("vault://", StringComparison.Ordinal) || Placeholder.IsMatch(configured));

        // A saved variable hides the shell variable even if it's empty. If the resulting variable is empty, azd uses the configuration.
        (string Place, string? Value)[] places =
        [
            ($"{variable} in {Path.Combine(environment, VariablesFile)}",
                file.Names.Contains(variable, StringComparer.Ordinal) ? file.GetValue(variable) ?? string.Empty : null),
            ($"the shell variable {variable}", shell),
            ($"the value in {Path.Combine(environment, ConfigurationFile)}", isGenerated ? null : configured),
        ];
        var first = places.FirstOrDefault(place => place.Value is not null);
        var used = first.Value is "" ? configured : first.Value;
        return places.Where(place => !string.IsNullOrEmpty(place.Value) && place.Value != used)
            .Select(hidden => $"azd would ignore {hidden.Place}, because {first.Place} takes precedence.").FirstOrDefault();
    }

    /// <summary>
    /// Returns the azd environment directories in the nearest <c>.azure</c> directory, searching upward from the AppHost directory.
    /// </summary>
    private static IEnumerable<string> GetEnvironments(string directory)
    {
        for (var current = new DirectoryInfo(directory); current is not null; current = current.Parent)
        {
            var folder = Path.Combine(current.FullName, Folder);
            if (Directory.Exists(folder))
            {
                return Directory.EnumerateDirectories(folder).Order(StringComparer.Ordinal);
            }
        }

        return [];
    }

    private static IEnumerable<string> FindFiles(string environment, string parameter)
    {
        if (ReadConfiguration(environment, parameter) is not null)
        {
            yield return Path.Combine(environment, ConfigurationFile);
        }

        if (ReadVariables(environment).Filled.Contains(GetVariableName(parameter), StringComparer.Ordinal))
        {
            yield return Path.Combine(environment, VariablesFile);
        }
    }

    private static JsonNode? ReadConfiguration(string environment, string parameter) =>
        ReadConfiguration(environment)?["infra"]?["parameters"]?[parameter.Replace('-', '_')];

    private static JsonNode? ReadConfiguration(string directory) =>
        Path.Combine(directory, ConfigurationFile) is var file && File.Exists(file) ? JsonNode.Parse(File.ReadAllText(file)) : null;

    private static VariableFile ReadVariables(string environment) =>
        new(Path.Combine(environment, VariablesFile) is var file && File.Exists(file) ? File.ReadAllText(file) : "", hasQuotes: true);

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WordBoundary();
}
