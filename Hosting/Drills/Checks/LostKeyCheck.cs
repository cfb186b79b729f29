namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Warns about keys without an expiration that the fault deleted, and that no app created again.</summary>
internal static class LostKeyCheck
{
    private const int MaxListed = 20;

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        // A key that's still being written, such as a queue, is missing only because it's empty at the moment.
        var written = trial.Timeline.Apps.SelectMany(app => app.GetPeriod(trial.Phase.FaultEnd, trial.Phase.End ?? 0).Signals)
            .Where(signal => signal.Command is "LPUSH" or "RPUSH" or "ZADD" or "SADD" or "HSET" or "SET").Select(signal => signal.Pattern);
        if (trial.Phase.LostKeys.Count > 0 && trial.Phase.LostKeys.Except(written).Order(StringComparer.Ordinal).ToArray() is [_, ..] lost)
        {
            var listed = string.Join(", ", lost.Take(MaxListed)) + (lost.Length > MaxListed ? " and more" : null);
            yield return CheckResult.Warning(
                "lost keys",
                $"These keys had no expiration, and didn't come back after {trial.Phase.Scenario}: {listed}. "
                + "Check whether the app can do without them.");
        }
    }
}
