using System.Globalization;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Compares the writes of a check with the data that was read back. This class performs no I/O.</summary>
internal static class WriteLedger
{
    /// <summary>The maximum number of ID ranges in a message, which keeps it readable.</summary>
    private const int MaxRanges = 50;

    /// <summary>Returns the report with the final outcome of each write.</summary>
    /// <param name="report">A report whose writes are acknowledged, rejected or unknown.</param>
    /// <param name="before">The IDs that were present before the first write, including repetitions.</param>
    /// <param name="after">The IDs that were read back, including repetitions.</param>
    public static WriteReport Reconcile(WriteReport report, IEnumerable<int> before, IEnumerable<int> after)
    {
        var existing = before.CountBy(id => id).ToDictionary();
        var copies = after.CountBy(id => id).ToDictionary();
        return report with
        {
            Writes = [.. report.Writes.Select(write => Reconcile(write, copies.GetValueOrDefault(write.Id)))],
            NeverWritten = [.. copies.Keys.Except(existing.Keys).Except(report.Writes.Select(write => write.Id)).Order()],
            ExistingLost = [.. existing.Keys.Where(id => copies.GetValueOrDefault(id) < existing[id]).Order()],
            ExistingDuplicated = [.. existing.Keys.Where(id => copies.GetValueOrDefault(id) > existing[id]).Order()],
            IsComplete = true,
        };
    }

    /// <summary>Returns the longest gap between acknowledgments that ends after the fault started.</summary>
    /// <param name="writes">The writes.</param>
    /// <param name="faultStart">The time at which the fault started.</param>
    /// <param name="end">The time at which writing stopped, which ends the last gap.</param>
    public static TimeSpan GetDowntime(IEnumerable<CheckedWrite> writes, TimeSpan faultStart, TimeSpan end)
    {
        TimeSpan[] times = [.. writes.Where(write => write.IsAcknowledged).Select(write => write.End!.Value).Append(end).Order()];
        return times.Zip(times.Skip(1)).Where(gap => gap.Second > faultStart).Select(gap => gap.Second - gap.First).DefaultIfEmpty().Max();
    }

    /// <summary>Returns the time from the start of the first lost write to the last acknowledgment of a lost write.</summary>
    public static TimeSpan GetLossWindow(IEnumerable<CheckedWrite> writes) =>
        writes.Where(write => write.Outcome == WriteOutcome.Lost).ToArray() is { Length: > 0 } lost
            ? lost.Max(write => write.End!.Value) - lost.Min(write => write.Start)
            : TimeSpan.Zero;

    /// <summary>Determines whether a write started before the previous one had finished.</summary>
    public static bool HaveOverlap(IReadOnlyList<CheckedWrite> writes) =>
        writes.Zip(writes.Skip(1)).Any(pair => pair.First.End is null || pair.First.End > pair.Second.Start);

    /// <summary>Formats ascending IDs as ranges, such as <c>3, 7-9</c>.</summary>
    public static string FormatRanges(IEnumerable<int> ids)
    {
        var ranges = ids.Select((id, index) => (Id: id, Run: (long)id - index)).GroupBy(one => one.Run, one => one.Id)
            .Select(run => run.Count() == 1 ? Invariant($"{run.First()}") : Invariant($"{run.First()}-{run.Last()}"))
            .ToArray();
        return string.Join(", ", ranges.Take(MaxRanges))
            + (ranges.Length > MaxRanges ? Invariant($", and {ranges.Length - MaxRanges} more ranges") : string.Empty);

        static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
    }

    private static CheckedWrite Reconcile(CheckedWrite write, int copies) => write with
    {
        Copies = copies,
        Outcome = (write.Outcome, copies) switch
        {
            (_, > 1) => WriteOutcome.Duplicated,
            (WriteOutcome.Acknowledged, 1) => WriteOutcome.Stored,
            (WriteOutcome.Acknowledged, 0) => WriteOutcome.Lost,
            (WriteOutcome.Rejected, 1) => WriteOutcome.Unexpected,
            _ => write.Outcome,
        },
    };
}
