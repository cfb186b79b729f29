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
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly List<string> _hostArguments = [];

    private DrillCommandLine(string[] args) => _args = args;

    /// <summary>Gets the name of the Redis resource, or null if it was omitted.</summary>
    public string? Resource => _values.GetValueOrDefault(OptionNames.Drill) is { Length: > 0 } name ? name : null;

    public string? ReportDirectory => _values.GetValueOrDefault(OptionNames.ReportDirectory);

    public bool HasFullReport { get; private set; }

    public TimeSpan StartTimeout { get; private set; } = StartTime.Default;

    public DrillArguments Arguments => DrillArguments.Read(_values.GetValueOrDefault);

    public IReadOnlyList<string> HostArguments => _hostArguments;

    public static bool HasDrill(IEnumerable<string> args) =>
        args.Any(one => one.Split('=')[0].Equals($"--{OptionNames.Drill}", StringComparison.OrdinalIgnoreCase));

    public static bool HasHelp(IEnumerable<string> args) => args.Any(one => one is "--help" or "-h" or "-?");

    /// <summary>Parses the arguments and validates their values.</summary>
    /// <exception cref="DistributedApplicationException">An argument is invalid.</exception>
    public static DrillCommandLine Parse(string[] args)
    {
        var line = new DrillCommandLine(args);
        var rest = new Queue<string>(args.Where(one => one != "--"));
        while (rest.TryDequeue(out var argument))
        {
            line.Read(argument, rest);
        }

        line.Arguments.ApplyTo(new());
        var isFull = line._values.GetValueOrDefault(OptionNames.FullReport);
        DrillArguments.Apply(OptionNames.FullReport, isFull, "true or false", text => line.HasFullReport = bool.Parse(text));
        var timeout = line._values.GetValueOrDefault(OptionNames.StartTimeout);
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

    private static string? TakeIf(Queue<string> rest, Func<string, bool> isValue) =>
        rest.TryPeek(out var next) && !next.StartsWith("--", StringComparison.Ordinal) && isValue(next) ? rest.Dequeue() : null;

    private void Read(string argument, Queue<string> rest)
    {
        var parts = argument.Split('=', 2);
        var (key, value) = (parts[0], parts.ElementAtOrDefault(1));
        if (HasDrill([key]))
        {
            Add(OptionNames.Drill, value ?? TakeIf(rest, next => !next.Contains('=')) ?? string.Empty);
        }
        else if (OptionNames.Find(key) is { } input)
        {
            value ??= input.IsSwitch ? TakeIf(rest, next => bool.TryParse(next, out _)) ?? bool.TrueString : TakeIf(rest, _ => true);

            // An unset shell variable mustn't remove a budget.
            Add(input.Name, !string.IsNullOrWhiteSpace(value)
                ? value
                : throw new DistributedApplicationException($"{key} needs a value, as in '--{input.Name} {input.Example ?? "true"}'."));
        }
        else
        {
            OptionNames.ThrowIfMistaken(key, hasValue: value is not null, followsDrill: _values.ContainsKey(OptionNames.Drill));
            _hostArguments.Add(argument);
            _hostArguments.AddRange(value is null && key is ['-' or '/', ..] && TakeIf(rest, _ => true) is { } next ? [next] : []);
        }
    }

    private void Add(string name, string value) => _values[name] = !_values.TryGetValue(name, out var earlier) ? value
        : OptionNames.IsList(name) ? $"{earlier},{value}"
        : throw new DistributedApplicationException($"--{name} can be specified only once.");
}
