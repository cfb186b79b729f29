using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Holds the runs in which the actors go one at a time, starting with each in turn. Other runs are compared with them.</summary>
internal sealed class SerialRuns
{
    /// <summary>The number of characters that a message shows of a list of steps.</summary>
    private const int MaxListLength = 200;

    private readonly ExpirationCheck _expirations;

    private SerialRuns(List<Run> runs) => (Runs, _expirations) = (runs, new([.. runs.SelectMany(run => run.Race?.Keys ?? [])]));

    /// <summary>Gets the runs. Only the last can have failed.</summary>
    public IReadOnlyList<Run> Runs { get; }

    /// <summary>Gets the fastest mode that suits these runs.</summary>
    public Mode NeededMode => Runs[^1].Mode with { Pace = Runs.Select(run => run.NeededPace).MaxBy(pace => pace.Quiet)! };

    /// <summary>Executes the runs slowly, and starts again whenever one of them needs another mode.</summary>
    public static SerialRuns Execute(Runner runner, Mode mode)
    {
        List<Run> runs = [];
        for (mode = mode.OrSlower(Pace.Slow); ;)
        {
            var run = runner.Execute(new FixedSchedule([], runs.Count), maxFaults: 0, mode);
            runs.Add(run);
            if (run.NeededMode.OrSlower(run.NeededPace) is var needed && needed != mode)
            {
                (runs, mode) = ([], needed);
            }
            else if (run is not { Failure: null, Race: { IsTooLong: false } race } || runs.Count == race.Actors.Count)
            {
                return new(runs);
            }
        }
    }

    /// <summary>Fails a run if it has left a key without its expiration, and returns the run.</summary>
    public Run CheckExpirations(Run run)
    {
        if (run is { Failure: null, Race: { IsTooLong: false } race })
        {
            run.Failure = _expirations.FindProblem(race.Keys) is { } text ? new(text) : null;
            run.Gaps.UnionWith(_expirations.ListUnknown(race.Keys).Select(key => new Gap(GapKind.UnknownKey, key.Name)));
        }

        return run;
    }

    /// <summary>Describes how a repetition of the first run differs from it, or returns null if it doesn't.</summary>
    public string? Compare(Run repeated)
    {
        static string Describe(Run run) => string.Join(", ", run.Race?.Steps.Select(step => $"{step.Choice} {step.Footprint.Name}") ?? []);
        return repeated.Gaps.Any(gap => gap.Kind == GapKind.RealDelay) || Describe(Runs[0]) == Describe(repeated)
            ? null
            : $"A run had the steps [{Text.Shorten(Describe(repeated), MaxListLength)}] "
                + $"instead of [{Text.Shorten(Describe(Runs[0]), MaxListLength)}].";
    }
}
