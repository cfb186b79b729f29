namespace RedisTopologies;

/// <summary>Specifies the scenarios of a drill, the traffic that it sends, its budgets, and the findings that it accepts.</summary>
public sealed class DrillOptions
{
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(3);

    /// <summary>The longest baseline, outage, or recovery timeout. It limits the number of samples that a drill keeps.</summary>
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(10);

    /// <summary>Gets or sets the scenarios. The default is <see cref="DrillScenario.All"/>. Those that don't apply are skipped.</summary>
    public IReadOnlyList<DrillScenario> Scenarios
    {
        get;
        set => field = value is { Count: > 0 } ? value : throw new ArgumentException("Specify at least one scenario.", nameof(value));
    } = DrillScenario.All;

    /// <summary>
    /// Gets or sets how long the apps are watched before the first fault, from 3 seconds to 10 minutes. The default is 12 seconds. Work is
    /// judged only if it recurs throughout this time, so use more than twice the interval of the slowest work. Infrequent writes
    /// can extend it to at most a minute.
    /// </summary>
    public TimeSpan Baseline { get; set => field = Validate(value); } = TimeSpan.FromSeconds(12);

    /// <summary>
    /// Gets or sets the time that an app has to recover after a fault has ended, from 3 seconds to 10 minutes. The default is 90 seconds,
    /// because StackExchange.Redis needs about 60 seconds to detect a silent connection.
    /// </summary>
    public TimeSpan RecoveryTimeout { get; set => field = Validate(value); } = TimeSpan.FromSeconds(90);

    /// <summary>
    /// Gets or sets how long Redis is down in <see cref="DrillScenario.Outage"/>, <see cref="DrillScenario.DownAtStartup"/>, and
    /// <see cref="DrillScenario.PrimaryCrash"/>, from 3 seconds to 10 minutes. The default is 15 seconds, as in an unplanned failover.
    /// </summary>
    public TimeSpan OutageDuration { get; set => field = Validate(value); } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Gets or sets the highest error rate that each request may have in a scenario, from 0 to 1. For example, 0.01 allows 1%. The default
    /// is <see langword="null"/>, which reports errors during a fault without failing the drill.
    /// </summary>
    public double? MaxErrors { get; set => field = ValidateErrors(value); }

    /// <summary>
    /// Gets or sets the longest time that any request may take in a scenario, from 1 millisecond to 30 seconds. The default is
    /// <see langword="null"/>, which reports slow requests during a fault without failing the drill.
    /// </summary>
    public TimeSpan? MaxLatency { get; set => field = ValidateLatency(value); }

    /// <summary>
    /// Gets or sets a callback that uses the app and throws if that fails. It is called every second, even if an earlier call is still
    /// running, and its token is canceled after 10 seconds. Its results are reported for a resource named <c>(traffic)</c>.
    /// </summary>
    public Func<CancellationToken, Task>? Traffic { get; set; }

    /// <summary>Gets or sets the directory for the reports. The default is <c>TestResults</c> in the build output directory.</summary>
    public string? ReportDirectory { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the drill looks for GET requests that reach Redis, in the apps' links and OpenAPI documents.
    /// With the default, <see langword="null"/>, it does so if it has nothing to watch. If you give it no traffic, it also does so with
    /// <c>--drill</c>, or if the apps only hold subscriptions. The requests are sent only after you have confirmed them.
    /// </summary>
    public bool? Discover { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether the drill may do everything that <see cref="AnswerFile"/> doesn't deny, without asking.
    /// It can then send any GET request that it discovers, cause cache misses, run queued jobs again, and discard changes to Redis.
    /// </summary>
    public bool IsConfirmed { get; set; }

    /// <summary>
    /// Gets or sets the path of the file that saves what the drill may do. A relative path starts from the AppHost's directory. The
    /// default is <c>NAME.drill.json</c>, where <c>NAME</c> is the Redis resource.
    /// </summary>
    public string? AnswerFile { get; set; }

    /// <summary>
    /// Gets or sets the environment that provides the variables of <c>.http</c> files, such as one in <c>http-client.env.json</c>.
    /// </summary>
    public string? HttpEnvironment { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether .NET projects run without the in-memory tier of HybridCache and FusionCache during the
    /// drill, so that every read reaches Redis. The impact can then be worse than in production.
    /// </summary>
    public bool DisableLocalCache { get; set; }

    /// <summary>
    /// Gets the patterns of cache keys to delete after each use, so that requests miss the cache. In a pattern, <c>*</c> matches any text.
    /// Keys are deleted only from the drill's copy of the data, so this requires a single server.
    /// </summary>
    public IList<string> DeleteKeys { get; } = [];

    /// <summary>
    /// Gets the names of resources that run once, such as seeders. The drill waits until they have finished, and doesn't restart them.
    /// You don't have to list a resource that's passed to <c>WaitForCompletion</c>.
    /// </summary>
    public IList<string> Jobs { get; } = [];

    /// <summary>Gets phrases that name what this drill leaves out, such as skipped requests. Its summary lists them.</summary>
    internal List<string> Omissions { get; } = [];

    /// <summary>Gets an error for each skipped request without which a pass would mislead, such as a sign-in.</summary>
    internal List<string> MissingSteps { get; } = [];

    internal DrillComparison? Comparison { get; set; }

    internal bool DiscoversFirst => Discover ?? (IsStandalone && !HasTraffic);

    internal bool HasTraffic => Requests.Count > 0 || Traffic is not null;

    internal bool HasBudget => MaxErrors is not null || MaxLatency is not null || Budgets.Count > 0;

    /// <summary>
    /// Gets or sets a value indicating whether the AppHost runs only for this drill, because it was started with <c>--drill</c>.
    /// </summary>
    internal bool IsStandalone { get; set; }

    /// <summary>Gets or sets a value indicating whether the drill is part of a test, with which any temporary data ends.</summary>
    internal bool IsInTest { get; set; }

    internal List<RequestSource> Requests { get; } = [];

    internal HashSet<AcceptedResult> Accepted { get; } = [];

    /// <summary>Gets the budgets of individual requests, keyed by <c>resource:label</c>.</summary>
    internal Dictionary<string, (double? MaxErrors, TimeSpan? MaxLatency)> Budgets { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Adds an HTTP request that is sent to a resource every second.</summary>
    /// <param name="resource">The name of a resource that has an HTTP endpoint.</param>
    /// <param name="request">A path, optionally preceded by a method, such as <c>/products</c> or <c>POST /orders</c>.</param>
    /// <param name="json">The JSON body, or <see langword="null"/> for none.</param>
    /// <returns>The same options.</returns>
    /// <exception cref="DistributedApplicationException">The request isn't a path, or a method and a path.</exception>
    public DrillOptions AddRequest(string resource, string request, string? json = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        ArgumentNullException.ThrowIfNull(request);
        Requests.Add(new(resource, DrillRequest.Parse(request, json), File: null));
        return this;
    }

    /// <summary>Adds the requests in an <c>.http</c> file. Each is sent every second, to the resource instead of its own host.</summary>
    /// <param name="resource">The name of a resource that has an HTTP endpoint.</param>
    /// <param name="path">The path of the file. A relative path starts from the resource's project or the AppHost's directory.</param>
    /// <returns>The same options.</returns>
    public DrillOptions AddHttpFile(string resource, string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        ArgumentException.ThrowIfNullOrEmpty(path);
        Requests.Add(new(resource, Request: null, path));
        return this;
    }

    /// <summary>Accepts a known finding or an inconclusive result. It is still reported, but it doesn't fail the drill.</summary>
    /// <param name="resource">The name of the resource.</param>
    /// <param name="scenario">The scenario, or <see langword="null"/> for all scenarios.</param>
    /// <returns>The same options.</returns>
    public DrillOptions Accept(string resource, DrillScenario? scenario = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        Accepted.Add(new(resource, scenario, Cause: null));
        return this;
    }

    /// <summary>Accepts the findings that have one cause. Any other finding in the same scenario still fails the drill.</summary>
    /// <param name="resource">The name of the resource.</param>
    /// <param name="cause">A <see cref="DrillCause.Id"/> with or without its details, or <c>exit</c> for any exit.</param>
    /// <param name="scenario">The scenario, or <see langword="null"/> for all scenarios.</param>
    /// <returns>The same options.</returns>
    public DrillOptions AcceptCause(string resource, string cause, DrillScenario? scenario = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        ArgumentException.ThrowIfNullOrEmpty(cause);
        Accepted.Add(new(resource, scenario, cause));
        return this;
    }

    /// <summary>Sets the budget of one request, which must also be added to the drill.</summary>
    /// <param name="resource">The name of the resource that receives the request.</param>
    /// <param name="request">The request as you added it or as the report names it, such as <c>/cart</c> or <c>POST /orders</c>.</param>
    /// <param name="maxErrors">The highest error rate from 0 to 1, or <see langword="null"/> to use <see cref="MaxErrors"/>.</param>
    /// <param name="maxLatency">The highest latency, or <see langword="null"/> to use <see cref="MaxLatency"/>.</param>
    /// <returns>The same options.</returns>
    /// <exception cref="ArgumentOutOfRangeException">A limit is out of range.</exception>
    public DrillOptions SetBudget(string resource, string request, double? maxErrors = null, TimeSpan? maxLatency = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        ArgumentException.ThrowIfNullOrEmpty(request);
        var label = $"{(request[0] == '/' ? "GET " : null)}{request.Split('?')[0]}";
        Budgets[$"{resource}:{label}"] = (ValidateErrors(maxErrors), ValidateLatency(maxLatency));
        return this;
    }

    internal (double? MaxErrors, TimeSpan? MaxLatency) GetBudget(string resource, string label)
    {
        var original = label.Split(" (unique ")[0];
        var own = Budgets.GetValueOrDefault($"{resource}:{label}", Budgets.GetValueOrDefault($"{resource}:{original}"));
        return (own.MaxErrors ?? MaxErrors, own.MaxLatency ?? MaxLatency);
    }

    /// <inheritdoc cref="AcceptedResult.Matches"/>
    internal bool IsAccepted(string resource, string scenario, string? cause) =>
        Accepted.Any(one => one.Matches(resource, scenario, cause));

    private static double? ValidateErrors(double? value) => value is null or (>= 0 and <= 1)
        ? value
        : throw new ArgumentOutOfRangeException(nameof(value), value, "The error rate must be from 0 to 1. For 1%, specify 0.01.");

    private static TimeSpan? ValidateLatency(TimeSpan? value) => value?.TotalMilliseconds < 1 || value > DrillRequest.DefaultTimeout
        ? throw new ArgumentOutOfRangeException(nameof(value), value, $"The latency must be from 1 ms to {DrillRequest.DefaultTimeout:c}.")
        : value;

    private static TimeSpan Validate(TimeSpan value) => value >= MinDuration && value <= MaxDuration
        ? value
        : throw new ArgumentOutOfRangeException(nameof(value), value, $"The time must be from {MinDuration:c} to {MaxDuration:c}.");
}
