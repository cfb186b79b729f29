namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that an app that was healthy is healthy again.</summary>
internal static class HealthCheck
{
    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        if (trial.Baseline.IsHealthy)
        {
            var states = trial.After.Samples.Select(sample => sample.IsUnhealthy);
            yield return trial.CheckState("health", "Its health check fails.", states) with
            {
                Needs = trial.HasRestarted ? Confirmation.Control : Confirmation.None,
            };
        }
    }
}
