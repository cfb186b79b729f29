using System.Diagnostics;
using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Verdicts;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Searches the runs of a scenario once, in one mode: first without a fault, and then with one more fault at a time.</summary>
internal sealed class SearchAttempt(Runner runner, SerialRuns serial, Mode mode)
{
    /// <summary>The number of runs after a failure in which the search looks for a shorter one.</summary>
    private const int ShorteningRuns = 40;

    /// <summary>The time after a failure in which the search looks for a shorter one.</summary>
    private static readonly TimeSpan ShorteningTime = TimeSpan.FromSeconds(30);

    private readonly ExplorerOptions _options = runner.Options;
    private readonly Coverage _coverage = new(serial.Runs);
    private readonly List<Run> _failures = [];
    private (int Runs, TimeSpan Time) _shorteningEnd = (int.MaxValue, TimeSpan.MaxValue);
    private string? _divergence;

    /// <summary>Gets the mode that a run needed, or null if the attempt's mode suited all runs.</summary>
    public Mode? NeededMode { get; private set; } =
        serial.Runs.Any(run => run.NeededMode.HasDelays != mode.HasDelays) ? mode with { HasDelays = true } : null;

    /// <summary>Gets a value indicating whether the search continues if its runs aren't repeatable.</summary>
    public bool IgnoresDivergence => _options.AllowInconclusive && mode.Pace != Pace.Fast;

    private bool IsOverBudget => _coverage.Runs >= Math.Min(_options.MaxRuns, _shorteningEnd.Runs) || _coverage.HasLongRun
        || runner.Elapsed > _shorteningEnd.Time || (runner.Elapsed > _options.MaxDuration && !Debugger.IsAttached);

    public Findings Execute()
    {
        _failures.AddRange(serial.Runs.Where(run => run.Failure is not null));
        var (maxFaults, isComplete) = (_options.Faults == ExplorerFaults.None ? 0 : _options.MaxFaults, true);
        for (var faults = 0; faults <= maxFaults && isComplete && _failures.Count == 0 && (faults == 0 || NeededMode is null); faults++)
        {
            isComplete = Search(faults);
        }

        return new(_coverage) { Failed = _failures.MinBy(GetLength), Divergence = _divergence, IsComplete = isComplete };
    }

    /// <summary>Returns the number of steps in a run, and then how often the turn passes to another actor.</summary>
    private static (int Steps, int Switches) GetLength(Run run)
    {
        var choices = run.Token.Choices;
        return (choices.Count, choices.Zip(choices.Skip(1)).Count(pair => pair.First.Actor != pair.Second.Actor));
    }

    /// <summary>Tries the runs that have at most the specified number of faults. Returns false if the search stops early.</summary>
    private bool Search(int faults)
    {
        var search = new DepthFirstSearch(_options.Reduces && !mode.Sharing.HasFlag(Sharing.Lock));
        for (var hasNext = true; hasNext;)
        {
            // Ignore divergence while looking for a shorter failure, so that the reported trace doesn't depend on timing.
            if (IsOverBudget || (_divergence is not null && !IgnoresDivergence && _failures.Count == 0))
            {
                return false;
            }

            var run = serial.CheckExpirations(runner.Execute(search, faults, mode));
            if (run.NeededMode != mode && _failures.Count == 0)
            {
                // After a delay, continue the search without faults. Another order may show that the delay is the timeout of a wait.
                NeededMode = run.NeededMode;
                if (faults > 0 || NeededMode != (mode with { HasDelays = true }))
                {
                    return false;
                }
            }

            hasNext = search.MoveNext();
            _divergence ??= run.HasLateWork
                ? "An actor's background work sent a command after the race."
                : search.Divergence ?? (_coverage.Runs == serial.Runs.Count ? serial.Compare(run) : null);
            Add(run);
        }

        return true;
    }

    private void Add(Run run)
    {
        _coverage.Add(run);
        if (run.Failure is null)
        {
            return;
        }

        if (_failures.Count == 0)
        {
            // Don't shorten a hang, because each further one would take as long as the timeout.
            _shorteningEnd = (_coverage.Runs + (run.Race is { Hung.Count: > 0 } ? 0 : ShorteningRuns), runner.Elapsed + ShorteningTime);
        }

        _failures.Add(run);
    }
}
