using System.Globalization;

namespace RaftNode.Tests.Server;

/// <summary>
/// Provides the number of times each crash test kills its server. The default is 1, and the KILL_ROUNDS environment variable overrides it.
/// </summary>
internal static class KillRounds
{
    private const string Variable = "KILL_ROUNDS";

    public static int Count { get; } = int.Parse(Environment.GetEnvironmentVariable(Variable) ?? "1", CultureInfo.InvariantCulture);
}
