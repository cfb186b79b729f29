namespace Resilience.Bench;

/// <summary>Prints Markdown tables.</summary>
internal static class Table
{
    public static void Header(params string[] columns)
    {
        Row([.. columns]);
        Row([.. columns.Select(_ => "---")]);
    }

    public static void Row(params object[] cells) => Console.WriteLine($"| {string.Join(" | ", cells)} |");

    /// <summary>Formats the percentage of items that match, rounded down so that 100% means all of them.</summary>
    public static string Share<T>(IEnumerable<T> items, Func<T, bool> matches) =>
        $"{Math.Floor(items.Average(item => matches(item) ? 1000 : 0)) / 10}%";
}
