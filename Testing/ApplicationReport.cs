using System.Globalization;
using System.Text;

namespace RedisTopologies.Testing;

/// <summary>Formats a diagnostic report that lists the state of each resource, followed by the most recent log lines.</summary>
internal static class ApplicationReport
{
    public static string Write(DistributedApplicationModel model, ResourceNotificationService notifications, RecentLogs lines)
    {
        var report = new StringBuilder("Resources:\n");
        foreach (var resource in model.Resources.OfType<IResourceWithWaitSupport>())
        {
            report.Append("  ").Append(resource.Name).Append(": ")
                .AppendLine(notifications.TryGetCurrentState(resource.Name, out var state) ? Describe(state.Snapshot) : "not started");
        }

        report.AppendLine("Recent log lines:");
        foreach (var line in lines.All)
        {
            report.Append("  ").Append(CultureInfo.InvariantCulture, $"{line.Time:HH:mm:ss.fff} {line.Resource}: ").AppendLine(line.Text);
        }

        return report.ToString();
    }

    private static string Describe(CustomResourceSnapshot state)
    {
        var health = state.HealthStatus is { } status ? $", {status}" : string.Empty;
        var end = state.ExitCode is { } code ? $", exit code {code}" : string.Empty;
        var properties = state.Properties.Where(property => property.Name.StartsWith(NodeProperties.Prefix, StringComparison.Ordinal))
            .OrderBy(property => property.SortOrder)
            .Select(property => $", {property.Name[NodeProperties.Prefix.Length..]} {property.Value}");
        return $"{state.State?.Text}{health}{end}{string.Concat(properties)}";
    }
}
