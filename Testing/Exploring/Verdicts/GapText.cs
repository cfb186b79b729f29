using System.Diagnostics;
using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Describes what a search didn't check, and how to check it.</summary>
internal static class GapText
{
    public const string UseClock = "Use run.TimeProvider for delays and timeouts, so that the explorer controls them.";

    /// <summary>The number of keys that a message names.</summary>
    private const int MaxKeys = 3;

    /// <summary>Returns the text for all gaps of one kind.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="subjects">The names of the actors or keys.</param>
    /// <param name="example">The first run that had such a gap.</param>
    public static string Describe(GapKind kind, IReadOnlyCollection<string> subjects, ReplayToken example) => kind switch
    {
        GapKind.AbandonedActor => $"{ListActors(subjects)} didn't finish after a fault, as in the run {example}, so the remaining code "
            + $"wasn't explored. {UseClock} Otherwise, increase ExplorerOptions.HangTimeout, or give the wait a timeout.",
        GapKind.RealDelay => $"{ListActors(subjects)} waited for a real delay, a timeout, or I/O, so some orders were skipped. {UseClock}",
        GapKind.DelayedWork => $"{ListActors(subjects)} started background work that continued after the race, following a real delay. "
            + UseClock,
        GapKind.PollingRivals =>
            $"Several actors repeated a command more than {PollingDetector.MaxAttempts} times, so some orders were skipped. "
            + "Lower their number of attempts, or let only one of them poll.",
        GapKind.SetupTimer => $"{ListActors(subjects)} waited for a timer that was created outside the actors, so some orders were "
            + "skipped. Create the timer inside an actor.",
        GapKind.BackgroundTimer => "A timer that was created outside the actors wasn't raced. To race its work, create it inside an actor.",
        GapKind.Timeout => $"{ListActors(subjects)} had a timeout, which never elapses during a command. A lost request or reply has "
            + "the same effect on Redis, so this matters only if the code handles timeouts and connection errors differently.",
        GapKind.FixedOrder => $"{ListActors(subjects)} sent commands that couldn't be reordered on a shared connection, as in the run "
            + $"{example}. Call ConnectAsync or CreateConnectionString once for each actor.",
        GapKind.ExpirationOff => $"{ListKeys(subjects)} could expire during the race. To try that, add ExplorerFaults.Expiration to "
            + "ExplorerOptions.Faults.",
        GapKind.LongTtl => $"{ListKeys(subjects)} had a TTL above ExplorerOptions.MaxPause. For ExplorerFaults.Expiration to apply, "
            + "increase MaxPause to at least that TTL.",
        GapKind.RemovedTtl => $"{ListKeys(subjects)} had an expiration and lost it, as in the run {example}. A plain SET removes the TTL. "
            + "If that isn't intended, use KEEPTTL, and check the TTL with run.AddInvariant.",
        GapKind.UnknownKey => $"{ListKeys(subjects)} appeared without an expiration only in runs such as {example}. "
            + "If that's wrong, check the TTL with run.AddInvariant.",
        GapKind.Polling =>
            $"{ListActors(subjects)} polled. After {PollingDetector.MaxAttempts} identical attempts, other actors went first.",
        GapKind.SkippedPolls => $"{ListActors(subjects)} kept polling, as in the run {example}, so the explorer skipped to the end of "
            + $"the wait. Code that gives up in between wasn't explored. {UseClock} "
            + "Otherwise, use a TTL below ExplorerOptions.HangTimeout.",
        GapKind.PendingTimer => $"{ListActors(subjects)} started a timer that may fire after the race. That work wasn't explored. "
            + "To include it, await it in the actor.",
        _ => throw new UnreachableException(),
    };

    public static string ListActors(IReadOnlyCollection<string> actors) => List("Actor", [.. actors]);

    /// <summary>Lists the patterns of keys, so that the text doesn't depend on random IDs.</summary>
    private static string ListKeys(IReadOnlyCollection<string> keys)
    {
        string[] names = [.. keys.Select(key => $"'{Text.Shorten(Text.GetPattern(key))}'").Distinct().Order(StringComparer.Ordinal)];
        return List("The key", names.Length > MaxKeys ? [.. names[..MaxKeys], "others"] : names);
    }

    private static string List(string noun, string[] names) =>
        names is [var only] ? $"{noun} {only}" : $"{noun}s {string.Join(", ", names[..^1])} and {names[^1]}";
}
