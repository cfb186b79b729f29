using System.Xml.Linq;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Writes a report as JUnit XML, with a test case for each result. It has no failure or error only if the drill passed.</summary>
internal static class ReportJUnit
{
    private const string Failure = "failure";
    private const string Error = "error";
    private const string Skipped = "skipped";

    public static string Write(DrillReport report)
    {
        var suite = $"drill.{report.Name}";
        List<XElement> cases = !ReportGrid.HasResults(report) ? [] :
        [
            .. report.Results.Select(result => CreateCase($"{suite}.{result.Resource}", result.Scenario, Describe(report, result))),
            .. report.Scenarios.Where(one => one.SkipReason is not null)
                .Select(one => CreateCase(suite, one.Name, CreateElement(Skipped, one.SkipReason))),
        ];

        // A drill can be canceled after its last scenario, or be inconclusive because nothing was covered.
        if (report.Outcome != DrillOutcome.Passed && !cases.Elements(Failure).Concat(cases.Elements(Error)).Any())
        {
            cases.Add(CreateCase(suite, "verdict", CreateElement(Error, report.Summary, ReportText.WriteDetails(report))));
        }

        XAttribute[] totals =
        [
            new("name", suite), new("tests", cases.Count), new("failures", cases.Elements(Failure).Count()),
            new("errors", cases.Elements(Error).Count()), new("time", report.Seconds),
        ];
        var root = new XElement("testsuites", totals, new XElement(
            "testsuite", totals, new XAttribute(Skipped, cases.Elements(Skipped).Count()), cases, CreateOutput($"{report}")));
        return $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n{root}\n";
    }

    private static XElement Describe(DrillReport report, DrillResult result)
    {
        var causes = report.Causes.Where(cause => result.Findings.Any(finding => finding.Cause == cause.Id));
        string[] details =
        [
            .. result.Evidence.Union(result.Impact?.Summary ?? []),
            .. causes.Select(cause => $"{cause.Title} Fix: {cause.Advice}\n{cause.Code}".TrimEnd()),
        ];
        var kind = result switch
        {
            { IsAccepted: true } => Skipped,
            { IsUncovered: true } => IsDueToCoverage(report) ? Error : Skipped,
            { Outcome: DrillOutcome.Passed } => null,
            { Outcome: DrillOutcome.Failed or DrillOutcome.Exited } => Failure,
            _ => Error,
        };
        var message = ReportText.Describe(result);
        return kind is null ? CreateOutput([message, .. details]) : CreateElement(kind, message, details);
    }

    private static bool IsDueToCoverage(DrillReport report) => report.Outcome == DrillOutcome.Inconclusive
        && !report.Results.Any(one => one is { Outcome: DrillOutcome.Inconclusive, IsUncovered: false, IsAccepted: false });

    private static XElement CreateCase(string className, string name, XElement content) =>
        new("testcase", new XAttribute("classname", className), new XAttribute("name", name), new XAttribute("time", 0), content);

    private static XElement CreateOutput(params string[] lines) => CreateElement("system-out", message: null, lines);

    private static XElement CreateElement(string name, string? message, params string[] lines) => new(
        name,
        message is null ? null : new XAttribute("message", ReportText.RemoveControls(message)),
        ReportText.RemoveControls(string.Join('\n', lines)));
}
