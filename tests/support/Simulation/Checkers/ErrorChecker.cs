using Simulation.Clients;

namespace Simulation.Checkers;

/// <summary>Checks invariant I6: every error must indicate whether the command may have been applied.</summary>
/// <remarks>
/// A write that definitely failed is excluded from the history, so the linearizability check fails if a later read observes that write.
/// </remarks>
internal static class ErrorChecker
{
    private static readonly string[] Definite =
        ["MOVED ", "CLUSTERDOWN ", "LOADING ", "NOCLUSTER ", "UNBLOCKED ", "EXECABORT ", "NOTLEADER "];

    /// <summary>Determines whether an error means that the command may or may not have been applied.</summary>
    public static bool IsUnknown(string error) => error.StartsWith("TIMEOUT ", StringComparison.Ordinal);

    /// <summary>
    /// Reports an invariant violation unless the error is one of the expected errors that mean the command wasn't applied.
    /// </summary>
    public static void Check(string error, Operation operation) => ViolationException.Require(
        Definite.Any(start => error.StartsWith(start, StringComparison.Ordinal)), "I6", $"{operation} got an unexpected error: {error}");
}
