using System.Globalization;
using Chaos.Loads;
using RedisLib;
using Simulation.Checkers;

namespace Chaos;

/// <summary>
/// Implements the chaos test's command-line interface. It performs the requested number of runs and reports how many passed.
/// </summary>
internal sealed class ChaosCommand(IReadOnlyList<string> arguments)
{
    private static readonly string Usage =
        $"Chaos [--runs N] [--parallel N] [--seconds N] [--nodes N] [--seed N] [--load {string.Join('|', LoadRun.All.Keys)}]";

    private int _runs = 1;
    private int _parallel = 1;
    private int _seconds = 60;
    private int _nodes = 3;
    private int _seed = Environment.TickCount;
    private string? _load;

    public async Task<int> RunAsync()
    {
        if (!TryParse())
        {
            await Console.Error.WriteLineAsync(Usage);
            return 2;
        }

        var failed = 0;
        await Parallel.ForAsync(0, _runs, new ParallelOptions { MaxDegreeOfParallelism = _parallel }, async (run, _) =>
        {
            var hasPassed = await (_load is null ? TryChaosAsync(_seed + run) : TryLoadAsync(LoadRun.All[_load]));
            Interlocked.Add(ref failed, hasPassed ? 0 : 1);
        });

        Console.WriteLine($"{_runs - failed} passed, {failed} failed");
        return failed == 0 ? 0 : 1;
    }

    private static bool IsTestFailure(Exception exception) =>
        exception is ViolationException or TimeoutException or InvalidOperationException or IOException or RedisException;

    private async Task<bool> TryChaosAsync(int seed)
    {
        var run = new ChaosRun(seed, _nodes, TimeSpan.FromSeconds(_seconds));
        try
        {
            Console.WriteLine($"seed {seed}: {await run.RunAsync()}");
            return true;
        }
        catch (Exception exception) when (IsTestFailure(exception))
        {
            Console.WriteLine($"seed {seed} FAILED: {exception.Message}\n{run.EventLog}");
            return false;
        }
    }

    private async Task<bool> TryLoadAsync(Func<LoadRun, Task<string>> load)
    {
        try
        {
            Console.WriteLine($"{_load}: {await load(new LoadRun(_nodes, TimeSpan.FromSeconds(_seconds)))}");
            return true;
        }
        catch (Exception exception) when (IsTestFailure(exception))
        {
            Console.WriteLine($"{_load} FAILED: {exception.Message}");
            return false;
        }
    }

    private bool TryParse()
    {
        for (var i = 0; i < arguments.Count; i += 2)
        {
            if (i + 1 < arguments.Count && arguments[i] == "--load" && LoadRun.All.ContainsKey(arguments[i + 1]))
            {
                _load = arguments[i + 1];
                continue;
            }

            if (i + 1 == arguments.Count || !int.TryParse(arguments[i + 1], CultureInfo.InvariantCulture, out var number) || number < 0)
            {
                return false;
            }

            switch (arguments[i])
            {
                case "--runs":
                    _runs = number;
                    break;
                case "--parallel" when number > 0:
                    _parallel = number;
                    break;
                case "--seconds":
                    _seconds = number;
                    break;
                case "--nodes":
                    _nodes = number;
                    break;
                case "--seed":
                    _seed = number;
                    break;
                default:
                    return false;
            }
        }

        return true;
    }
}
