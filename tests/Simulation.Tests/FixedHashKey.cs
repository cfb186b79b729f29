using System.Runtime.CompilerServices;

namespace Simulation.Tests;

/// <summary>Sets the same hash key as the command-line simulator, so that a seed produces the same run in both.</summary>
internal static class FixedHashKey
{
    [ModuleInitializer]
    public static void Prepare() => SimulationCommand.Prepare();
}
