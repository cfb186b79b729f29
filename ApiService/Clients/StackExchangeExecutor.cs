using System.Diagnostics;
using System.Net;
using RedisLib;
using StackExchange.Redis;
using StackExchange.Redis.Profiling;

namespace ApiService.Clients;

/// <summary>Executes commands through StackExchange.Redis and reports which node served each one.</summary>
internal sealed class StackExchangeExecutor : IAsyncDisposable
{
    /// <summary>The log category. Logging filters in users' settings refer to this name.</summary>
    public const string LogCategory = "ApiService.Clients.StackExchangeCalls";

    /// <summary>
    /// The delay between attempts to create the multiplexer. Each failed attempt leaks Sentinel connections until they are garbage
    /// collected.
    /// </summary>
    private static readonly TimeSpan ConnectRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The extra time to wait after the operation timeout for StackExchange.Redis to report its own timeout, which indicates whether the
    /// command was sent.
    /// </summary>
    /// <remarks>The library checks for timeouts on each heartbeat. During a failover, that check can be several seconds late.</remarks>
    private static readonly TimeSpan TimeoutGracePeriod = 2 * StackExchangeExtensions.HeartbeatInterval;

    /// <summary>
    /// The activity source for Redis calls. It is named after the service, because the service defaults enable tracing for the source with
    /// that name.
    /// </summary>
    private static readonly ActivitySource Spans = new(nameof(ApiService));

    /// <summary>
    /// The profiling session of the current call. Profiling is the only StackExchange.Redis API that reveals which node served a command.
    /// </summary>
    private static readonly AsyncLocal<ProfilingSession?> Profile = new();

    private readonly CancellationTokenSource _shutdown = new();
    private readonly RedisOptions _options;
    private readonly ILogger _logger;
    private readonly Task<IConnectionMultiplexer> _client;

    public StackExchangeExecutor(RedisOptions options, Func<IConnectionMultiplexer> connect, ILogger logger)
    {
        _options = options;
        _logger = logger;
        _client = Task.Run(() => ConnectAsync(connect));
    }

    public bool IsConnected => _client is { IsCompletedSuccessfully: true, Result.IsConnected: true };

    /// <summary>Gets the servers known to the multiplexer, or an empty array if it hasn't been created yet.</summary>
    public IServer[] Servers => _client.IsCompletedSuccessfully ? _client.Result.GetServers() : [];

    /// <summary>Executes a command and returns its result along with the node that served it.</summary>
    /// <param name="command">The command name.</param>
    /// <param name="isWrite">Whether the command modifies data.</param>
    /// <param name="call">The delegate that sends the command.</param>
    /// <param name="cancellationToken">A token to cancel the wait. A command that was already sent may still run.</param>
    /// <exception cref="RedisLib.RedisException">The server rejected the command, or no server responded in time.</exception>
    public async Task<(T Answer, RedisEndpoint Node)> RunAsync<T>(
        string command, bool isWrite, Func<IDatabase, Task<T>> call, CancellationToken cancellationToken)
    {
        using var span = StartSpan(command);
        var profile = new ProfilingSession();
        Profile.Value = profile;
        var isWriteSubmitted = false;
        T result;
        try
        {
            var client = await _client.WaitAsync(_options.OperationTimeout, _options.TimeProvider, cancellationToken);
            isWriteSubmitted = isWrite;
            result = await call(client.GetDatabase())
                .WaitAsync(_options.OperationTimeout + TimeoutGracePeriod, _options.TimeProvider, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var lastNode = GetLastNode(profile);
            SetServerTags(span, lastNode);
            span?.SetStatus(ActivityStatusCode.Error);
            throw StackExchangeFailures.Translate(exception, _options.Name, command, isWriteSubmitted, lastNode ?? _options.Endpoints[0]);
        }

        var node = GetLastNode(profile)!.Value;
        SetServerTags(span, node);
        return (result, node);
    }

    public async ValueTask DisposeAsync()
    {
        await _shutdown.CancelAsync();
        _shutdown.Dispose();
    }

    /// <summary>
    /// Converts an <see cref="EndPoint"/> to a <see cref="RedisEndpoint"/>, or returns <see langword="null"/> if it is not an IP or DNS
    /// endpoint.
    /// </summary>
    public static RedisEndpoint? ToEndpoint(EndPoint? endpoint) => endpoint switch
    {
        IPEndPoint address => new RedisEndpoint(address.Address.ToString(), address.Port),
        DnsEndPoint name => new RedisEndpoint(name.Host, name.Port),
        _ => null,
    };

    /// <summary>
    /// Creates the multiplexer, retrying until it succeeds. Creation fails while no sentinel is reachable or knows the master.
    /// </summary>
    /// <remarks>
    /// All other errors are retried too, because they may be transient and the service would otherwise have no client until it restarts.
    /// </remarks>
    private async Task<IConnectionMultiplexer> ConnectAsync(Func<IConnectionMultiplexer> connect)
    {
        var shutdownToken = _shutdown.Token;
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                var client = connect();
                client.RegisterProfiler(() => Profile.Value);
                return client;
            }
            catch (Exception exception) when (!shutdownToken.IsCancellationRequested)
            {
                if (isFirst)
                {
                    ClientsLog.CannotConnect(_logger, _options.Name, StackExchangeFailures.GetReason(exception));
                }

                await Task.Delay(ConnectRetryDelay, _options.TimeProvider, shutdownToken);
            }
        }
    }

    /// <summary>Returns the last node that a command was sent to. A redirected command is sent to more than one node.</summary>
    private static RedisEndpoint? GetLastNode(ProfilingSession profile) => ToEndpoint(profile.FinishProfiling().LastOrDefault()?.EndPoint);

    /// <summary>
    /// Starts the tracing span for a command. The known tags are passed at creation because samplers can't see tags that are added later.
    /// </summary>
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

    private static void SetServerTags(Activity? span, RedisEndpoint? node) =>
        span?.SetTag("server.address", node?.Host).SetTag("server.port", node?.Port);
}
