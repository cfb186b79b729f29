using RedisLib.Administration;
using RedisTopologies;
using RedisTopologies.Hosting.Dashboard.LivePage;

namespace Hosting.Tests.Dashboard.LivePage;

/// <summary>Creates the results of runs for the tests of the live page's wording.</summary>
internal static class Runs
{
    /// <summary>Returns a report with one write a second from the start of the fault, followed by a stored write after its end.</summary>
    public static WriteReport Report(params WriteOutcome[] outcomes) => new("a", "kill a-1")
    {
        Target = "a-1",
        FaultStart = TimeSpan.Zero,
        FaultEnd = TimeSpan.FromSeconds(outcomes.Length),
        IsComplete = true,
        Writes =
        [
            .. outcomes.Append(WriteOutcome.Stored).Select((outcome, index) => new CheckedWrite(index + 1, TimeSpan.FromSeconds(index))
            {
                End = TimeSpan.FromSeconds(index),
                Outcome = outcome,
                Copies = outcome switch { WriteOutcome.Lost or WriteOutcome.Rejected => 0, WriteOutcome.Duplicated => 2, _ => 1 },
                Error = outcome is WriteOutcome.Rejected or WriteOutcome.Unknown or WriteOutcome.Unexpected ? "The write failed." : null,
            }),
        ],
    };

    /// <summary>Returns a completed run, by default one in which the target was replaced.</summary>
    public static RunView Run(int lost, Remedy remedy = Remedy.None, NodeRole? role = NodeRole.Replica, ServerSettings? settings = null) =>
        RunView.Create(remedy, Report([.. Enumerable.Repeat(WriteOutcome.Lost, lost)])) with { TargetRole = role, Settings = settings };
}
