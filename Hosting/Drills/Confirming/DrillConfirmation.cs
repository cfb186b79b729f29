using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Discovery;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Confirming;

/// <summary>Finds out what a drill would do without the user's confirmation, asks once, and saves the answer.</summary>
/// <param name="topology">The topology.</param>
/// <param name="options">The options of the drill.</param>
/// <param name="apps">The apps.</param>
/// <param name="path">The path of the answer file.</param>
internal sealed class DrillConfirmation(RunningTopology topology, DrillOptions options, IReadOnlyList<DrilledApp> apps, string path)
{
    /// <summary>The maximum number of requests for each app in a question. Any others aren't sent.</summary>
    private const int MaxListed = 50;

    /// <summary>The time that the user has to answer. Some CI systems provide a terminal that has no user.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(10);

    private readonly DrillServers _servers = new(topology);

    public string Path => path;

    public DrillAnswer Answer { get; private set; } = AnswerFile.Read(path) with { AllowsRest = options.IsConfirmed };

    /// <summary>Gets the reason that the drill mustn't continue, as a clause, or null if it may.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Gets the question that is waiting for an answer in the file, or null if there is none.</summary>
    public DrillQuestion? Unanswered { get; private set; }

    public bool AllowsCacheMisses => Answer.Allows(ProposedAction.CacheMisses);

    public bool HasLocalCache => apps.Any(app => app.UsesRedis && ProjectPackages.FindLocalCache(app.Resource!) is not null);

    /// <summary>Gets a value indicating whether the apps run on a copy, and can use the original data again afterward.</summary>
    public bool DiscardsChanges => _servers.IsCopy
        && (topology.Plan.IsPersistent || topology.Plan.Directory.IsPersistent || !(options.IsStandalone || options.IsInTest));

    /// <summary>Gets the apps whose requests can be discovered. The state of a resource with replicas is unknown.</summary>
    private IEnumerable<DrilledApp> Sites => apps.Where(app =>
        app.Origin is not null && (topology.Services.GetState(app.Name) is not { } state || NodeStates.IsRunning(state.State?.Text)));

    public static ProposedAction ForQueue(StoredCollections.Group group) =>
        new(ActionKind.Queue, group.Pattern, $"{group.Pattern} ({group.Type}, {Units.Count(group.Length, "item")})");

    /// <summary>Asks about the actions that have no saved answer, unless the drill needs none of them.</summary>
    /// <param name="discovers">Whether the drill will look for requests.</param>
    /// <param name="prompt">Shows the question, or null if no user can answer. The question is then saved in the file.</param>
    /// <param name="announce">Receives a sentence about the file.</param>
    /// <param name="cancellationToken">A token to cancel the question.</param>
    /// <exception cref="DistributedApplicationException">The data can't be inspected.</exception>
    public async Task ConfirmAsync(bool discovers, DrillPrompt? prompt, Action<string> announce, CancellationToken cancellationToken)
    {
        discovers &= Sites.Any();
        var misses = _servers.IsCopy ? ProposedAction.CacheMissesOnCopy : ProposedAction.CacheMisses;
        ProposedAction[] actions =
        [
            .. discovers ? await FindRequestsAsync(cancellationToken).ConfigureAwait(false) : [],
            .. discovers || options.HasTraffic ? [misses] : Array.Empty<ProposedAction>(),
            .. await FindQueuesAsync(cancellationToken).ConfigureAwait(false),
            .. DiscardsChanges ? [ProposedAction.DiscardChanges] : Array.Empty<ProposedAction>(),
        ];
        actions = Array.FindAll(actions, Answer.IsOpen);

        // Cache misses are optional for listed requests, so don't prompt if they're the only unanswered action.
        if (Array.Exists(actions, action => discovers || action.Kind != ActionKind.CacheMisses))
        {
            await AskAsync(new(actions, OtherServices.Find(topology, apps)), discovers, prompt, announce, cancellationToken)
                .ConfigureAwait(false);
        }

        Obstacle ??= DiscardsChanges && !Answer.Allows(ProposedAction.DiscardChanges)
            ? $"it would discard the apps' changes to Redis, and discardChanges is false in {path}. Allow that, or drill temporary data"
            : null;
    }

    private async Task AskAsync(
        DrillQuestion question, bool discovers, DrillPrompt? prompt, Action<string> announce, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(AnswerTimeout, topology.Services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        IReadOnlySet<int>? allowed = null;
        try
        {
            allowed = prompt is null ? null : await prompt(question, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The prompt timed out, so save the unanswered question to the file.
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (allowed is null && prompt is not null && !timeout.IsCancellationRequested)
        {
            Obstacle = "it wasn't confirmed";
            return;
        }

        Answer = Answer.With(question, allowed, discovers);
        var error = AnswerFile.TryWrite(path, Answer, question);
        if (allowed is not null)
        {
            announce(error is null
                ? $"The answer is saved in {path}. Commit the file, and later drills won't ask."
                : $"The answer couldn't be saved ({error}), so the next drill asks again.");
            return;
        }

        var edit = error is null
            ? $"In {path}, replace each null with true or false, commit the file, and run the drill again."
            : $"The question couldn't be saved ({error}). Set {nameof(DrillOptions)}.{nameof(DrillOptions.AnswerFile)}.";
        var flag = options.IsStandalone ? "pass --yes" : $"pass --yes or set {nameof(DrillOptions)}.{nameof(DrillOptions.IsConfirmed)}";
        (Unanswered, Obstacle) = (question, $"it needs your confirmation. {edit} To allow everything instead, {flag}");
    }

    /// <summary>Returns the queues that have jobs. Only a copy repeats them, because the original keeps the jobs that it takes.</summary>
    private async Task<IEnumerable<ProposedAction>> FindQueuesAsync(CancellationToken cancellationToken) =>
        _servers.IsCopy && !Answer.AllowsRest
            ? (await new StoredCollections(_servers, _servers.Original).FindAsync(cancellationToken).ConfigureAwait(false))
                .Select(ForQueue)
            : [];

    /// <summary>Returns the links on the start pages and the operations in OpenAPI documents, without sending any of them.</summary>
    private async Task<IEnumerable<ProposedAction>> FindRequestsAsync(CancellationToken cancellationToken)
    {
        var found = await Task.WhenAll(Sites.Where(_ => Answer.HasOpenRequests).Select(async app =>
        {
            var urls = topology.Services.GetState(app.Name)?.Urls ?? [];
            var site = new Site(app.Name, app.Origin!) { Urls = [.. urls.Select(url => url.Url)] };
            var crawler = new Crawler(
                site, route => Answer.Denies(ProposedAction.ForRequest(app.Name, route)) ? false : null, topology.Services.Time);
            await crawler.WaitAsync(cancellationToken).ConfigureAwait(false);
            await crawler.StartAsync(cancellationToken).ConfigureAwait(false);
            while (!crawler.IsDone)
            {
                await crawler.VisitNextAsync(cancellationToken).ConfigureAwait(false);
            }

            return crawler.Unconfirmed.Take(MaxListed).Select(route => ProposedAction.ForRequest(app.Name, route));
        })).ConfigureAwait(false);
        return found.SelectMany(actions => actions);
    }
}
