using Microsoft.Extensions.Logging;
using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Modes.Sentinel;

/// <summary>The sentinels: two connections to each, one for queries and one for its announcements of switches.</summary>
internal sealed class SentinelPool : IAsyncDisposable
{
    private static readonly RedisCommand Subscribe = RedisCommand.Create(
        "SUBSCRIBE",
        "+switch-master",
        "+promoted-slave",
        "+failover-state-wait-promotion",
        "+sdown",
        "-sdown",
        "+odown",
        "+slave",
        "+reset-master");

    private readonly string _serviceName;
    private readonly TimeSpan _answerTimeout;
    private readonly IReadOnlyList<RedisEndpoint> _configured;
    private readonly NodePool _questions;
    private readonly NodePool _events;

    /// <summary>Connects to the sentinels.</summary>
    /// <param name="options">The options of the connection.</param>
    /// <param name="nodeOptions">The options of the connection to one.</param>
    /// <param name="onEvent">Called when a sentinel publishes an event.</param>
    /// <param name="logger">The log of the connections.</param>
    public SentinelPool(
        RedisOptions options, Func<RedisEndpoint, NodeConnectionOptions> nodeOptions, Action onEvent, ILogger<NodeConnection> logger)
    {
        _serviceName = options.ServiceName!;
        _answerTimeout = RefreshIntervals.AnswerTimeout(options);
        _configured = options.Endpoints;
        _questions = new NodePool(endpoint => new NodeConnection(nodeOptions(endpoint), logger));
        _events = new NodePool(endpoint => new NodeConnection(
            nodeOptions(endpoint) with { SetupCommands = [Subscribe], PushHandler = _ => onEvent() }, logger));
        Connect(_configured);
    }

    /// <summary>Asks all of them for the master.</summary>
    public Task<SentinelReport[]> AskAsync(CancellationToken cancellationToken) =>
        SentinelReport.ReadAsync(_questions.Nodes, _serviceName, _answerTimeout, cancellationToken);

    /// <summary>
    /// Connects to those that are new and parts from those that are gone. The configured addresses serve to find the others,
    /// and are used again whenever less than a majority of the others answers.
    /// </summary>
    /// <param name="believed">The answer that is believed, or null when none is.</param>
    /// <param name="reports">All answers.</param>
    public void Follow(SentinelReport? believed, IReadOnlyList<SentinelReport> reports)
    {
        if (believed is null)
        {
            Connect(_configured);
            return;
        }

        var known = KnownSentinels.Of(believed, reports);
        IReadOnlyList<RedisEndpoint> configured = known.HasMajority(reports) ? [] : _configured;
        Connect(known.Reachable.Concat(configured));
        var kept = known.All.Concat(configured).ToHashSet();
        _questions.Keep(kept);
        _events.Keep(kept);
    }

    public async ValueTask DisposeAsync()
    {
        await _questions.DisposeAsync().ConfigureAwait(false);
        await _events.DisposeAsync().ConfigureAwait(false);
    }

    private void Connect(IEnumerable<RedisEndpoint> sentinels)
    {
        var endpoints = sentinels.ToList();
        _questions.Connect(endpoints);
        _events.Connect(endpoints);
    }
}
