using RedisTopologies;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills;

/// <summary>Judges the timelines of real drills again. Each is in a directory named after its expected cause, or <c>passed</c>.</summary>
public sealed class ReplayTests
{
    private static readonly string Root = Path.Combine(AppContext.BaseDirectory, "Drills", "Timelines");

    public static TheoryData<string> Files =>
        [.. Directory.GetFiles(Root, "*.gz", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(Root, file))];

    [Theory]
    [MemberData(nameof(Files))]
    public void A_saved_timeline_gets_its_expected_verdict(string file)
    {
        var report = Replay(Path.Combine(Root, file));

        var actual = report.Causes.Count > 0 ? report.Causes[0].Id.Split('/')[0] : $"{report.Outcome}".ToLowerInvariant();
        Assert.True(actual == Path.GetDirectoryName(file), $"{report}");
    }

    /// <summary>Feeds a timeline to the judge one sample at a time, so that a check that passes too early changes the verdict.</summary>
    internal static DrillReport Replay(string path)
    {
        using var file = File.OpenRead(path);
        var saved = DrillTimeline.Load(file);
        var (judge, options) = (new Judge(saved with { Phases = [] }), new DrillOptions());
        foreach (var phase in saved.Phases)
        {
            var watches = saved.Apps.Where(_ => phase.Proof is not null)
                .Select(app => new RecoveryWatch(judge, options, app, phase)).ToList();
            judge.Timeline.Phases.Add(phase);
            foreach (var sample in saved.Apps[0].GetPeriod(phase.FaultEnd, phase.End ?? 0).Samples.TakeWhile(_ => !watches.All(IsOver)))
            {
                watches.ForEach(watch => watch.Update(sample.Time));
            }
        }

        return SimulatedDrill.Build(judge, options);
    }

    private static bool IsOver(RecoveryWatch watch) => watch.IsOver;
}
