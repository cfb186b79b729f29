using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Parses a command line that has <c>--drill</c>, and separates the drill's options from the AppHost's own arguments.</summary>
internal sealed class DrillCommandLine
{
    /// <summary>The time that the application has to start. The default leaves time to pull images.</summary>
    private static readonly (TimeSpan Default, TimeSpan Max) StartTime = (TimeSpan.FromMinutes(5), TimeSpan.FromHours(1));

    /// <summary>The sections of the configuration that Aspire reads only after the application has been built.</summary>
    private static readonly string[] LateSections = ["Parameters", "ConnectionStrings", "Logging", "DcpPublisher"];

    private readonly string[] _args;
    private readonly ParseResult _options;
    private readonly List<string> _hostArguments = [];

    private DrillCommandLine(string[] args)
    {
        _args = args;
        string[] tokens = [.. args.Where(one => one != "--").Select(ProtectSetting)];
        _options = DrillOptionParser.Parse(tokens);
        ReadOtherArguments(tokens);
    }

    /// <summary>Gets the name of the Redis resource, or null if it was omitted.</summary>
    public string? Resource { get; private set; }

    public string? ReportDirectory => GetValue(OptionNames.ReportDirectory);

    public bool HasFullReport => _options.GetValue<bool>($"--{OptionNames.FullReport}");

    public TimeSpan StartTimeout { get; private set; } = StartTime.Default;

    public DrillArguments Arguments => DrillArguments.Read(GetValue);

    public IReadOnlyList<string> HostArguments => _hostArguments;

    public static bool HasDrill(IEnumerable<string> args) =>
        args.Any(one => one.Split('=')[0].Equals($"--{OptionNames.Drill}", StringComparison.OrdinalIgnoreCase));

    public static bool HasHelp(IEnumerable<string> args) => args.Any(one => one is "--help" or "-h" or "-?");

    /// <summary>Parses the arguments and validates their values.</summary>
    /// <exception cref="DistributedApplicationException">An argument is invalid.</exception>
    public static DrillCommandLine Parse(string[] args)
    {
        var line = new DrillCommandLine(args);
        line.Arguments.ApplyTo(new());
        var timeout = line.GetValue(OptionNames.StartTimeout);
        DrillArguments.Apply(OptionNames.StartTimeout, timeout, "a time from 1s to 60m, such as 10m", text => line.StartTimeout =
            DrillArguments.ParseTime(text) is { TotalSeconds: >= 1 } time && time <= StartTime.Max ? time : throw new FormatException());
        return line;
    }

    /// <summary>Returns the settings that .NET has mistaken for the value of a preceding switch, such as <c>--discover</c>.</summary>
    /// <exception cref="DistributedApplicationException">The AppHost may already have tried to read such a setting.</exception>
    public List<KeyValuePair<string, string?>> FindLostSettings()
    {
        static IConfiguration Load(string[] args) => new ConfigurationBuilder().AddCommandLine(args).Build();
        var loaded = Load(_args);
        var lost = Load([.. _hostArguments]).AsEnumerable().Where(one => one.Value is not null && loaded[one.Key] != one.Value).ToList();
        return lost.Find(one => !LateSections.Contains(one.Key.Split(':')[0], StringComparer.OrdinalIgnoreCase)).Key is { } key
            ? throw new DistributedApplicationException(
                $"Put --{key} before --drill and its options. .NET doesn't read a setting that follows an option without a value.")
            : lost;
    }

    /// <summary>
    /// Changes the case of a configuration setting such as <c>--jobs:count</c>, so that the parser doesn't read it as the <c>--jobs</c>
    /// option. Options are case-sensitive, and configuration keys aren't.
    /// </summary>
    private static string ProtectSetting(string argument) =>
        OptionNames.All.Any(one => argument.StartsWith($"--{one.Name}:", StringComparison.Ordinal))
            ? argument[..3].ToUpperInvariant() + argument[3..]
            : argument;

    /// <summary>Returns the values of an option, separated by commas, or null if the option is absent.</summary>
    private string? GetValue(string name) => _options.GetResult($"--{name}") is OptionResult { Implicit: false } option
        ? string.Join(',', option.Tokens.Select(token => token.Value).DefaultIfEmpty(bool.TrueString))
        : null;

    /// <summary>Divides the arguments that aren't options into the name of the resource and the AppHost's own arguments.</summary>
    private void ReadOtherArguments(string[] tokens)
    {
        var (rest, followsDrill) = (new Queue<string>(_options.UnmatchedTokens), false);
        while (rest.TryDequeue(out var argument))
        {
            var parts = argument.Split('=', 2);
            var (key, value) = (parts[0], parts.ElementAtOrDefault(1));
            var precedesValue = value is null && rest.TryPeek(out var next) && next is not ['-', '-', ..]
                && tokens.AsSpan().IndexOf([argument, next]) >= 0;
            if (HasDrill([key]))
            {
                value ??= precedesValue && !rest.Peek().Contains('=') ? rest.Dequeue() : null;
                Resource = value is "" ? null : value;
                followsDrill = followsDrill ? throw new DistributedApplicationException($"{key} can be specified only once.") : true;
            }
            else
            {
                OptionNames.ThrowIfMistaken(key, hasValue: value is not null, followsDrill);
                _hostArguments.AddRange(precedesValue && key is ['-' or '/', ..] ? [argument, rest.Dequeue()] : [argument]);
            }
        }
    }
}
