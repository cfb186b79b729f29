using System.Globalization;

namespace RedisTopologies.Hosting.Drills;

/// <summary>
/// Holds the options that a user enters for one drill, on the command line or the live page. Lists are separated by commas.
/// </summary>
/// <param name="Scenarios">The scenarios and sets, which replace those that the AppHost selects.</param>
/// <param name="Requests">Additional requests, each in the form <c>[resource:][METHOD ]/path</c> or <c>[resource:]file.http</c>.</param>
/// <param name="Accept">Additional accepted findings, each in the form <c>resource[:scenario[:cause]]</c> or <c>resource:exit</c>.</param>
/// <param name="MaxErrors">The error budget, such as <c>1%</c>.</param>
/// <param name="MaxLatency">The latency budget, such as <c>1s</c>.</param>
/// <param name="Outage">The duration of an outage, such as <c>40s</c>.</param>
/// <param name="Discover">Whether to look for requests: <c>true</c> or <c>false</c>.</param>
/// <param name="Env">The environment of the <c>.http</c> files.</param>
/// <param name="DeleteKeys">Patterns of cache keys to delete from the drill's copy of the data.</param>
/// <param name="NoLocalCache">Whether to disable the apps' in-memory cache tiers: <c>true</c> or <c>false</c>.</param>
/// <param name="Baseline">The duration of the baseline, such as <c>30s</c>.</param>
/// <param name="Jobs">The names of resources that run once.</param>
/// <param name="Yes">Whether to allow everything without a question: <c>true</c> or <c>false</c>.</param>
internal sealed record DrillArguments(
    string? Scenarios = null,
    string? Requests = null,
    string? Accept = null,
    string? MaxErrors = null,
    string? MaxLatency = null,
    string? Outage = null,
    string? Discover = null,
    string? Env = null,
    string? DeleteKeys = null,
    string? NoLocalCache = null,
    string? Baseline = null,
    string? Jobs = null,
    string? Yes = null)
{
    /// <summary>The maximum length of each list.</summary>
    public const int MaxLength = 4000;

    /// <summary>Gets the arguments that the resource command and <c>--drill</c> take.</summary>
    public static IReadOnlyList<DrillInput> Inputs { get; } =
    [
        new("requests", "Requests", "Paths or .http files to send every second, separated by commas.", "api:/products, Api.http"),
        new("discover", "Discover requests", "Follows the apps' links and OpenAPI documents to find GET requests that reach Redis."),
        new("scenarios", "Scenarios", "Scenarios or sets of scenarios, separated by commas.", "all"),
        new("accept", "Accepted findings", "Findings to allow, as resource[:scenario[:cause]] or resource:exit.", "api:exit"),
        new("max-errors", "Error budget", "The percentage of each request that may fail in a scenario.", "1%"),
        new("max-latency", "Latency budget", "The longest time that a request may take in a scenario.", "1s"),
        new("outage", "Outage duration", "How long Redis is down in an outage.", "15s"),
        new("baseline", "Baseline duration", "How long the apps are watched before the first fault.", "12s"),
        new("jobs", "One-time jobs", "Resources that run once and must finish first, separated by commas.", "seeder"),
        new("env", "Environment", "The environment that provides the variables of the .http files.", "dev"),
        new("delete-keys", "Keys to delete", "Patterns of cache keys to delete from the drill's copy, separated by commas.", "product:*"),
        new("no-local-cache", "Disable local caches", "Turns off the in-memory tier of HybridCache and FusionCache during the drill."),
        new("yes", "Allow everything", "Sends discovered requests, repeats queued jobs, and causes cache misses without asking."),
    ];

    /// <summary>Creates the arguments from a function that returns the value of each input by name, or null if it has none.</summary>
    public static DrillArguments Read(Func<string, string?> get) => new(
        get("scenarios"), get("requests"), get("accept"), get("max-errors"), get("max-latency"), get("outage"),
        get("discover"), get("env"), get("delete-keys"), get("no-local-cache"), get("baseline"), get("jobs"), get("yes"));

    /// <summary>Parses the arguments and applies them to the specified options.</summary>
    /// <exception cref="DistributedApplicationException">An argument is invalid.</exception>
    public void ApplyTo(DrillOptions options)
    {
        if (Split(Scenarios) is { Length: > 0 } scenarios)
        {
            options.Scenarios = [.. scenarios.SelectMany(DrillScenario.Parse)];
        }

        foreach (var (resource, request) in Split(Requests).Select(SplitResource))
        {
            var isFile = Path.GetExtension(request).ToLowerInvariant() is ".http" or ".rest";
            options.Requests.Add(isFile ? new(resource, Request: null, request) : new(resource, DrillRequest.Parse(request), File: null));
        }

        options.Accepted.UnionWith(Split(Accept).SelectMany(ParseAccepted));
        Array.ForEach(Split(DeleteKeys), options.DeleteKeys.Add);
        Array.ForEach(Split(Jobs), options.Jobs.Add);
        Apply("max-errors", MaxErrors, "a percentage from 0% to 100%, such as 1%", text => options.MaxErrors = ParseShare(text));
        Apply("max-latency", MaxLatency, "a time from 1ms to 30s, such as 500ms or 1s", text => options.MaxLatency = ParseTime(text));
        Apply("outage", Outage, "a time from 3s to 10m, such as 40s", text => options.OutageDuration = ParseTime(text));
        Apply("baseline", Baseline, "a time from 3s to 10m, such as 30s", text => options.Baseline = ParseTime(text));
        Apply("discover", Discover, "true or false", text => options.Discover = bool.Parse(text));
        Apply("no-local-cache", NoLocalCache, "true or false", text => options.DisableLocalCache = bool.Parse(text));
        Apply("yes", Yes, "true or false", text => options.IsConfirmed = bool.Parse(text));
        options.HttpEnvironment = string.IsNullOrWhiteSpace(Env) ? options.HttpEnvironment : Env.Trim();
    }

    private static IEnumerable<AcceptedResult> ParseAccepted(string item) => item.Split(':', 3, StringSplitOptions.TrimEntries) switch
    {
        [var resource, var scenario, var cause] => DrillScenario.Parse(scenario).Select(one => new AcceptedResult(resource, one, cause)),
        [var resource, AcceptedResult.AnyExit] => [new(resource, Scenario: null, AcceptedResult.AnyExit)],
        [var resource, var name] when !DrillScenario.Selections.Any(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase)) =>
            throw new DistributedApplicationException($"{DrillScenario.DescribeUnknown(name)} For a cause, use '{resource}:all:{name}'."),
        [var resource, var scenario] => DrillScenario.Parse(scenario).Select(one => new AcceptedResult(resource, one, Cause: null)),
        var parts => [new(parts[0], Scenario: null, Cause: null)],
    };

    internal static void Apply(string name, string? text, string expected, Action<string> set)
    {
        try
        {
            if (!string.IsNullOrWhiteSpace(text))
            {
                set(text.Trim().ToLowerInvariant());
            }
        }
        catch (Exception failure) when (failure is FormatException or OverflowException or ArgumentException)
        {
            throw new DistributedApplicationException($"'{text}' isn't valid for {name}. Specify {expected}.", failure);
        }
    }

    private static double ParseShare(string text) =>
        text is "0" ? 0 : text is [.. var number, '%'] ? ParseNumber(number) / 100 : throw new FormatException();

    internal static TimeSpan ParseTime(string text) => text switch
    {
        [.. var number, 'm', 's'] => TimeSpan.FromMilliseconds(ParseNumber(number)),
        [.. var number, 's'] => TimeSpan.FromSeconds(ParseNumber(number)),
        [.. var number, 'm'] => TimeSpan.FromMinutes(ParseNumber(number)),
        _ => throw new FormatException(),
    };

    private static double ParseNumber(string text) =>
        double.Parse(text.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);

    private static string[] Split(string? list) => list?.Length > MaxLength
        ? throw new DistributedApplicationException($"An argument of a drill can have at most {MaxLength} characters.")
        : list?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Separates the name of a resource from a request. A drive letter or a URL's scheme isn't a resource.</summary>
    private static (string? Resource, string Request) SplitResource(string item) =>
        item.Split(':', 2, StringSplitOptions.TrimEntries) is [{ Length: > 1 } name, var rest]
        && name.All(one => char.IsAsciiLetterOrDigit(one) || one == '-') && !rest.StartsWith("//", StringComparison.Ordinal)
            ? (name, rest)
            : (null, item);
}

/// <summary>Describes one argument of a drill. An argument without an example is a switch.</summary>
internal sealed record DrillInput(string Name, string Label, string Description, string? Example = null)
{
    public bool IsSwitch => Example is null;
}
