using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Looks up parameter values in azd's environment files.</summary>
/// <remarks>
/// azd doesn't pass these values to the AppHost or say which environment it's publishing, so all environments are searched. In the worst
/// case, azd prompts for a value that the current environment doesn't have.
/// </remarks>
internal static partial class AzdParameters
{
    private const string Folder = ".azure";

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
    /// <param name="directory">The AppHost directory.</param>
    /// <param name="parameter">The parameter name.</param>
    public static string? FindFile(string directory, string parameter) =>
        GetEnvironments(directory).SelectMany(environment => FindFiles(environment, parameter)).FirstOrDefault();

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
        var configFile = Path.Combine(environment, "config.json");
        if (File.Exists(configFile)
            && JsonNode.Parse(File.ReadAllText(configFile))?["infra"]?["parameters"]?[parameter.Replace('-', '_')] is not null)
        {
            yield return configFile;
        }

        var variables = Path.Combine(environment, ".env");
        if (File.Exists(variables)
            && new VariableFile(File.ReadAllText(variables), hasQuotes: true)
                .Filled.Contains(GetVariableName(parameter), StringComparer.Ordinal))
        {
            yield return variables;
        }
    }

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WordBoundary();
}
