using System.Text;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;
using Xunit.Sdk;

namespace NodeAgent.Tests.Simulation.Runs;

/// <summary>Runs simulations. A run depends only on its seed, so a failed one is repeated to produce its trace.</summary>
internal static class Simulator
{
    /// <summary>The number of lines at the end of a trace that a failed test shows.</summary>
    private const int ShownLines = 150;

    /// <summary>Runs a simulation, and returns the failure, or null if there is none.</summary>
    public static string? TryRun(int seed, Action<Scheduler> run, StringBuilder? trace = null)
    {
        try
        {
            run(new(seed, trace));
            return null;
        }
        catch (Exception exception)
        {
            return exception is SimulationException or XunitException ? exception.Message : exception.ToString();
        }
    }

    /// <summary>Runs a simulation.</summary>
    /// <exception cref="SimulationException">A check failed. The message has the seed and the end of the trace.</exception>
    public static void Run(int seed, Action<Scheduler> run)
    {
        if (TryRun(seed, run) is { } failure)
        {
            var trace = new StringBuilder();
            TryRun(seed, run, trace);
            var end = string.Join('\n', trace.ToString().Split('\n').TakeLast(ShownLines));
            throw new SimulationException($"Seed {seed}: {failure}\n\n{end}");
        }
    }

    /// <summary>Runs a script on a healthy topology that has data, and then checks that the topology recovers with that data.</summary>
    public static void Run(WorldOptions options, int seeds, Action<World> script)
    {
        for (var seed = 0; seed < seeds; seed++)
        {
            var isRedis7 = seed % 2 == 0;
            Run(seed, scheduler =>
            {
                var world = new World(scheduler, options with { IsRedis7 = isRedis7 });
                world.Settle();
                script(world);
                world.Recover();
            });
        }
    }
}
