namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Formats Markdown tables for display in the dashboard and the Aspire CLI.</summary>
internal static class MarkdownTable
{
    public static string Write(IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows) => string.Concat(
        rows.Prepend([.. columns.Select(_ => "---")]).Prepend(columns).Select(cells => $"| {string.Join(" | ", cells)} |\n"));
}
