using System.Globalization;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Confirming;
using RedisTopologies.Hosting.Drills.Discovery;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Surveys the requests of the running apps, adds those that it discovers to the drill, and shows what they cover.</summary>
internal sealed class CoverageCheck(DrillSession session, DrillOptions options, DrillProgress progress)
{
    /// <summary>The seconds to wait for running requests before the survey begins.</summary>
    private const double DrainTime = 5;

    private readonly double _startedAt = session.Clock.Now;

    /// <summary>Runs the check, and returns what it found.</summary>
    public async Task<CoverageFacts> RunAsync(bool discovers, CancellationToken cancellationToken)
    {
        var survey = new RequestSurvey(session);
        var loops = session.Apps.SelectMany(app => app.Requests).ToList();
        if (discovers || loops.Count > 0)
        {
            progress.Begin(discovers ? "Looking for requests that reach Redis." : "Checking which requests reach Redis.");
            loops.ForEach(loop => loop.IsPaused = true);
            var deadline = session.Clock.Now + DrainTime;
            var results = session.Apps.SelectMany(app => app.Timeline.Requests.Values).SelectMany(all => all);
            await session.Recorder.RecordUntilAsync(
                () => session.Clock.Now > deadline || results.All(one => one.Status is not null), cancellationToken)
                .ConfigureAwait(false);
            var varies = (options.Discover ?? options.IsStandalone) && session.Confirmation.AllowsCacheMisses;
            await session.Recorder.RecordDuringAsync(survey.RunAsync(discovers, varies, cancellationToken)).ConfigureAwait(false);
            survey.AddFirstCalls();
            loops.ForEach(loop => loop.IsPaused = false);
        }

        foreach (var request in loops.Select(loop => loop.Traffic).OfType<SingleRequest>())
        {
            request.FailsAtLogin = options.IsStandalone && request is { NeedsLogin: true, Request.Method: "GET" };
        }

        session.AddTraffic([.. survey.Added]);
        foreach (var app in session.Apps)
        {
            var measured = survey.Measurements.FindAll(reach => reach.App == app.Name);
            app.Timeline.Costs.Clear();
            app.Timeline.Costs.AddRange(measured.Select(reach => reach.Cost).OfType<DrillRequestCost>());
            app.Timeline.Commands =
            [
                .. from reach in measured
                   from command in reach.Signals
                   select new RequestCommand(reach.Label, command.App, command.Signal, Targets.IsAction(reach.Label)),
            ];
            var visits = survey.Crawlers.GetValueOrDefault(app)?.Visits ?? [];
            app.Timeline.HasOnlyErrors = visits.Exists(visit => visit.Status is ['5', ..]) && !visits.Exists(visit => visit.IsSuccess);
            if (survey.Added.Exists(one => one.App == app))
            {
                var slowest = visits.Where(visit => visit.IsSuccess).Max(visit => (TimeSpan?)visit.Duration);
                app.Timeline.ReadyTime = _startedAt + (survey.StartDelay + slowest.GetValueOrDefault()).TotalSeconds;
            }
        }

        return Describe(survey, discovers);
    }

    private static IEnumerable<RequestReach> GetUnreachable(Crawler crawler) =>
        from visit in crawler.Visits.DistinctBy(visit => Targets.GetShape(visit.Target))
        where visit.NeedsLogin || visit.Status is null or "429" or ['5', _, _] || (visit.Route is not null && !visit.IsSuccess)
        select new RequestReach(visit.Site.Name, visit.Request.Label, visit.NeedsLogin ? ReachKind.NeedsLogin : ReachKind.Fails)
        {
            Status = visit.Status ?? RequestResult.NoResponse,
        };

    private CoverageFacts Describe(RequestSurvey survey, bool discovers)
    {
        var crawlers = survey.Crawlers.Values;
        Suggestion[] suggestions =
        [
            .. crawlers.SelectMany(crawler => crawler.Suggestions),
            .. survey.Omitted.Select(visit => new Suggestion(visit.Site, "This request may reach Redis too.", visit.Saved)),
        ];
        var requests = survey.Measurements.Concat(crawlers.SelectMany(GetUnreachable));
        var tried = crawlers.Select(one => $"{Units.Count(one.Visits.Count, "URL")} of {one.Site.Name}");
        return new()
        {
            Requests = [.. requests.DistinctBy(one => (one.App, one.Label))],
            HasDiscovered = discovers,
            Unconfirmed =
            [
                .. from crawler in crawlers
                   from route in crawler.Unconfirmed
                   let request = ProposedAction.ForRequest(crawler.Site.Name, route)
                   where !session.Confirmation.Answer.Denies(request)
                   select request.Name,
            ],
            AnswerPath = session.Confirmation.Path,
            HasSites = session.Candidates.Any(app => app.Origin is not null),
            Writes = suggestions.Count(one => one.Request.Method != "GET"),
            SavedPath = survey.Discovered.Count + suggestions.Length > 0
                ? Save(RequestFile.Write(session.Topology.Name, survey.Discovered, suggestions))
                : null,
            LocalCaches = session.Apps.Where(app => app.UsesRedis)
                .ToDictionary(app => app.Name, app => ProjectPackages.FindLocalCache(app.Resource!)),
            IsCopy = session.Servers.IsCopy,
            Notes =
            [
                .. crawlers.Take(1).Select(_ => $"Discovery tried {string.Join(", ", tried)}."),
                .. crawlers.SelectMany(crawler => crawler.Limits, (crawler, limit) => $"{crawler.Site.Name}: {limit}"),
                .. survey.Added.Where(one => one.Traffic.AcceptsNotFound).GroupBy(one => one.App.Name, one => one.Traffic.Labels[0])
                    .Select(same => $"{same.Key}, returns 404 without a fault, which hides any error that the app turns into a 404: "
                        + CoverageFacts.Join(same)),
                .. survey.Omitted.Take(1)
                    .Select(_ => $"The drill omits {Units.Count(survey.Omitted.Count, "further request")} that may reach Redis."),
            ],
        };
    }

    /// <summary>Saves the requests under a new name, so that an edited file is never replaced. Returns the path, or null.</summary>
    private string? Save(string text)
    {
        try
        {
            var now = session.Clock.Time.GetLocalNow();
            var name = string.Create(CultureInfo.InvariantCulture, $"drill-{session.Topology.Name}-{now:yyyyMMdd-HHmmss}.http");
            var path = Path.Combine(Directory.CreateDirectory(options.ReportDirectory ?? ReportPage.DefaultDirectory).FullName, name);
            File.WriteAllText(path, text);
            return path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            progress.Warn($"The discovered requests couldn't be saved ({failure.Message}). Set {nameof(DrillOptions.ReportDirectory)}.");
            return null;
        }
    }
}
