using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Finds the values of parameters that azd keeps. It tells an AppHost neither those nor for which of its environments it publishes, so each
/// environment counts. That errs towards asking for a value, as azd does where an environment has none.
/// </summary>
internal static partial class AzdParameters
{
    private const string Folder = ".azure";

    /// <summary>
    /// The variable that azd reads a parameter from, such as <c>AZURE_MY_CACHE_CONNECTIONSTRING</c> for <c>myCache-connectionstring</c>.
    /// </summary>
    public static string VariableOf(string parameter) => $"AZURE_{WordEnd().Replace(parameter, "_").Replace('-', '_').ToUpperInvariant()}";

    /// <summary>
    /// The file in which azd has a value of a parameter, or null. The value itself is not read: azd keeps secrets elsewhere.
    /// </summary>
    /// <param name="directory">The folder of the AppHost.</param>
    /// <param name="parameter">The name of the parameter.</param>
    public static string? FindFile(string directory, string parameter) =>
        Environments(directory).SelectMany(environment => FilesIn(environment, parameter)).FirstOrDefault();

    /// <summary>The folders of the environments, which are beside the project file of azd: that of the AppHost, or one above.</summary>
    private static IEnumerable<string> Environments(string directory)
    {
        for (var place = new DirectoryInfo(directory); place is not null; place = place.Parent)
        {
            var folder = Path.Combine(place.FullName, Folder);
            if (Directory.Exists(folder))
            {
                return Directory.EnumerateDirectories(folder).Order(StringComparer.Ordinal);
            }
        }

        return [];
    }

    private static IEnumerable<string> FilesIn(string environment, string parameter)
    {
        var answers = Path.Combine(environment, "config.json");
        if (File.Exists(answers)
            && JsonNode.Parse(File.ReadAllText(answers))?["infra"]?["parameters"]?[parameter.Replace('-', '_')] is not null)
        {
            yield return answers;
        }

        var variables = Path.Combine(environment, ".env");
        if (File.Exists(variables)
            && new VariableFile(File.ReadAllText(variables), hasQuotes: true)
                .Filled.Contains(VariableOf(parameter), StringComparer.Ordinal))
        {
            yield return variables;
        }
    }

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WordEnd();
}
