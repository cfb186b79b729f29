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

    /// <summary>Executes the runs, and starts again whenever one needs another mode. The first is slow, to detect late work.</summary>
    public static SerialRuns Execute(Runner runner, Mode mode)
    {
        List<Run> runs = [];
        while (true)
        {
            var pace = runs.Count == 0 ? Pace.Slow : Pace.Careful;
            var run = runner.Execute(new FixedSchedule([], runs.Count), maxFaults: 0, mode.OrSlower(pace));
            runs.Add(run);

            // Delays are left to the search, which first has to find out whether the actor was waiting for another.
            var needed = run.NeededMode.OrSlower(run.NeededPace) with { HasDelays = mode.HasDelays };
            if (needed != run.Mode)
            {
                (runs, mode) = ([], needed with { Pace = mode.Pace.OrSlower(run.NeededPace) });
            }
            else if (run is not { Failure: null, Race: { IsTooLong: false } race } || runs.Count == race.Actors.Count)
            {
                return new(runs);
            }

            mode = mode.OrSlower(run.NeededPace);
        }
    }

    /// <summary>Fails a run if it has left a key without its expiration, and returns the run.</summary>
    public Run CheckExpirations(Run run)
    {
        if (run is { Failure: null, Race: { IsTooLong: false } race })
        {
            run.Failure = _expirations.FindProblem(race.Keys) is { } text ? new(text) : null;
            run.Gaps.UnionWith(_expirations.ListUnknown(race.Keys).Select(key => new Gap(GapKind.UnknownKey, key.Name)));
            run.Gaps.UnionWith(ExpirationCheck.ListOverwritten(race.Keys).Select(key => new Gap(GapKind.RemovedTtl, key.Name)));
        }

        return run;
    }

    /// <summary>Describes how a repetition of the first run differs from it, or returns null if it doesn't.</summary>
    public string? Compare(Run repeated)
    {
        static string Describe(Run run) => string.Join(", ", run.Race?.Steps.Select(step => $"{step.Choice} {step.Footprint.Name}") ?? []);
        return repeated.Gaps.Concat(Runs[0].Gaps).Any(gap => gap.Kind == GapKind.RealDelay) || Describe(Runs[0]) == Describe(repeated)
            ? null
            : $"A run had the steps [{Text.Shorten(Describe(repeated), MaxListLength)}] "
                + $"instead of [{Text.Shorten(Describe(Runs[0]), MaxListLength)}].";
    }
}
