using System.Diagnostics;
using System.Net;
using RedisLib;
using StackExchange.Redis;
using StackExchange.Redis.Profiling;

namespace ApiService.Clients;

/// <summary>Makes calls through StackExchange.Redis, and tells which node answered.</summary>
internal sealed class StackExchangeCalls : IAsyncDisposable
{
    /// <summary>
    /// Between attempts to make a client: each that fails leaves connections with the sentinels to the garbage collector.
    /// </summary>
    private static readonly TimeSpan ConnectPause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time beyond the deadline that a call may take: the client looks for those that are late at its heartbeats, and its own verdict
    /// says whether the call was sent. While it follows a failover it may be seconds late itself.
    /// </summary>
    private static readonly TimeSpan TimeForVerdict = 2 * StackExchangeExtensions.HeartbeatInterval;

    /// <summary>The telemetry of every service has the source that is named after it.</summary>
    private static readonly ActivitySource Spans = new(nameof(ApiService));

    /// <summary>The profile of the present call: of all that the client offers, only this names the node that answered.</summary>
    private static readonly AsyncLocal<ProfilingSession?> Profile = new();

    private readonly CancellationTokenSource _end = new();
    private readonly RedisOptions _options;
    private readonly ILogger _logger;
    private readonly Task<IConnectionMultiplexer> _client;

    public StackExchangeCalls(RedisOptions options, Func<IConnectionMultiplexer> connect, ILogger<StackExchangeCalls> logger)
    {
        _options = options;
        _logger = logger;
        _client = Task.Run(() => ConnectAsync(connect));
    }

    public bool IsConnected => _client is { IsCompletedSuccessfully: true, Result.IsConnected: true };

    /// <summary>The servers that the client knows.</summary>
    public IServer[] Servers => _client.IsCompletedSuccessfully ? _client.Result.GetServers() : [];

    /// <summary>Makes a call.</summary>
    /// <param name="command">The name of its command.</param>
    /// <param name="isWrite">Whether the command changes data.</param>
    /// <param name="call">The call.</param>
    /// <param name="cancellationToken">Ends the wait; a command that was sent may still run.</param>
    /// <exception cref="RedisLib.RedisException">The server refused it, or no server answered in time.</exception>
    public async Task<(T Answer, RedisEndpoint Node)> RunAsync<T>(
        string command, bool isWrite, Func<IDatabase, Task<T>> call, CancellationToken cancellationToken)
    {
        using var span = StartSpan(command);
        var profile = new ProfilingSession();
        Profile.Value = profile;
        var isWriteTaken = false;
        T answer;
        try
        {
            var client = await _client.WaitAsync(_options.OperationTimeout, _options.TimeProvider, cancellationToken);
            isWriteTaken = isWrite;
            answer = await call(client.GetDatabase())
                .WaitAsync(_options.OperationTimeout + TimeForVerdict, _options.TimeProvider, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var asked = LastNode(profile);
            Describe(span, asked);
            span?.SetStatus(ActivityStatusCode.Error);
            throw StackExchangeFailures.Translate(exception, _options.Name, command, isWriteTaken, asked ?? _options.Endpoints[0]);
        }

        var node = LastNode(profile)!.Value;
        Describe(span, node);
        return (answer, node);
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        _end.Dispose();
    }

    /// <summary>The form in which this service names a node.</summary>
    public static RedisEndpoint? ToEndpoint(EndPoint? endpoint) => endpoint switch
    {
        IPEndPoint address => new RedisEndpoint(address.Address.ToString(), address.Port),
        DnsEndPoint name => new RedisEndpoint(name.Host, name.Port),
        _ => null,
    };

    /// <summary>
    /// Makes the client, which fails as long as no sentinel answers or knows a master. Any other failure may pass as well, and the service
    /// would be without a client until it is started again.
    /// </summary>
    private async Task<IConnectionMultiplexer> ConnectAsync(Func<IConnectionMultiplexer> connect)
    {
        var end = _end.Token;
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                var client = connect();
                client.RegisterProfiler(() => Profile.Value);
                return client;
            }
            catch (Exception exception) when (!end.IsCancellationRequested)
            {
                if (isFirst)
                {
                    ClientsLog.CannotConnect(_logger, _options.Name, StackExchangeFailures.Reason(exception));
                }

                await Task.Delay(ConnectPause, _options.TimeProvider, end);
            }
        }
    }

    /// <summary>The last of the nodes that a call went to: a redirected one goes to several.</summary>
    private static RedisEndpoint? LastNode(ProfilingSession profile) => ToEndpoint(profile.FinishProfiling().LastOrDefault()?.EndPoint);

    /// <summary>Starts the span of a call with all that is known by then: a sampler sees nothing else.</summary>
    private Activity? StartSpan(string command) => !Spans.HasListeners() ? null : Spans.StartActivity(
        ActivityKind.Client,
        tags:
        [
            new("db.system.name", "redis"),
            new("db.namespace", "0"),
            new("db.operation.name", command),
            new("redis.topology", _options.Name),
        ],
        name: command);

    private static void Describe(Activity? span, RedisEndpoint? node) =>
        span?.SetTag("server.address", node?.Host).SetTag("server.port", node?.Port);
}
