using System.Net;
using Operations.Deployments;
using StackExchange.Redis;
using StackExchange.Redis.Profiling;

namespace Operations.Clients;

/// <summary>Writes through StackExchange.Redis, which finds the primary by itself. The benchmark uses its default settings.</summary>
internal sealed class StackExchangeClient(Deployment deployment) : IClient
{
    /// <summary>The time without a successful write after which the multiplexer is replaced, so that it takes part in every test.</summary>
    private static readonly TimeSpan ReconnectAfter = TimeSpan.FromSeconds(8);

    // Profile the command, because StackExchange.Redis doesn't otherwise report which server ran it.
    private readonly AsyncLocal<ProfilingSession?> _session = new();
    private ConnectionMultiplexer? _multiplexer;
    private TimeSpan? _failingSince;

    public async Task<Outcome> WriteAsync(string key, string? value)
    {
        var wasSent = false;
        try
        {
            if (_multiplexer is null || (Wait.Now - _failingSince > ReconnectAfter && !deployment.World.IsMeasured))
            {
                Dispose();
                _multiplexer = await ConnectAsync();
            }

            var session = _session.Value = new();
            var database = _multiplexer.GetDatabase();
            wasSent = true;
            var write = value is null ? database.KeyDeleteAsync(key) : database.StringSetAsync(key, value);
            var isApplied = await write.WaitAsync(2 * IClient.Timeout);
            _failingSince = null;
            return new(isApplied, session.FinishProfiling().LastOrDefault()?.EndPoint switch
            {
                IPEndPoint address => deployment.FindNode($"{address.Address}", address.Port),
                DnsEndPoint address => deployment.FindNode(address.Host, address.Port),
                _ => null,
            });
        }
        catch (Exception error) when (
            error is RedisException or RedisCommandException or TimeoutException or OperationCanceledException or ObjectDisposedException)
        {
            _failingSince ??= Wait.Now;
            return new(wasSent ? null : false);
        }
    }

    public void Dispose()
    {
        _multiplexer?.Dispose();
        (_multiplexer, _failingSince) = (null, null);
    }

    private async Task<ConnectionMultiplexer> ConnectAsync()
    {
        var world = deployment.World;
        var options = new ConfigurationOptions
        {
            Password = Connection.Password,
            ServiceName = world.HasSentinels ? Inspection.SentinelService : null,
            AbortOnConnectFail = false,
        };
        if (!world.IsMeasured)
        {
            (options.ConnectRetry, options.ConnectTimeout, options.ReconnectRetryPolicy) = (1, 1000, new LinearRetry(500));
            options.AsyncTimeout = (int)IClient.Timeout.TotalMilliseconds;
        }

        foreach (var node in world.HasSentinels ? deployment.Sentinels : deployment.Servers)
        {
            options.EndPoints.Add(world.IsLocal ? $"{deployment.GetAddress(node)}" : $"{node}:{(world.HasSentinels ? 26379 : 6379)}");
        }

        var multiplexer = await ConnectionMultiplexer.ConnectAsync(options);
        multiplexer.RegisterProfiler(() => _session.Value);
        return multiplexer;
    }
}
