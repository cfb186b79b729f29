using System.Diagnostics;
using RedisLib;
using RedisLib.Telemetry;
using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

/// <summary>
/// A fixture that provides a Raft group whose servers export spans, and a client whose requests are sampled inside
/// <see cref="TraceAsync"/>.
/// </summary>
public sealed class TracedGroup : IAsyncLifetime
{
    private readonly OtlpReceiver _receiver = new();
    private readonly ActivityListener _listener = new()
    {
        ShouldListenTo = source => source.Name == RedisTelemetry.ActivitySourceName,

        // The listener also sees clients from other tests. Their spans have no recorded parent, so they aren't sampled.
        Sample = (ref options) => options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
            ? ActivitySamplingResult.AllDataAndRecorded
            : ActivitySamplingResult.None,
    };

    private RaftGroupServers _servers = null!;

    public IRedisConnection Client { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        ActivitySource.AddActivityListener(_listener);
        _servers = await RaftGroupServers.StartAsync(0);
        for (var i = 1; i <= 3; i++)
        {
            // Use a long election timeout. If the leader stepped down on a busy machine, the client would retry and duplicate the spans.
            await _servers.AddServerAsync(
                _receiver.EnvironmentFor($"raft-{i}"), "--slowlog-log-slower-than", "-1", "--raft.election-timeout", "3000");
        }

        await _servers.FormAsync();
        Client = await ConnectAsync(ReadPreference.Master);
    }

    /// <summary>Creates another client and waits until it has discovered the leader and a follower.</summary>
    public async Task<IRedisConnection> ConnectAsync(ReadPreference readFrom)
    {
        var client = RedisConnection.Create(new RedisOptions
        {
            Mode = RedisMode.Raft,
            ReadFrom = readFrom,
            Endpoints = [.. _servers.Servers.Select(server => server.Endpoint)],
        });
        await Eventually.Is(() => client.MasterEndpoint is not null && client.ReplicaEndpoint is not null);
        return client;
    }

    public async Task DisposeAsync()
    {
        _listener.Dispose();
        await Client.DisposeAsync();
        await _servers.DisposeAsync();
        await _receiver.DisposeAsync();
    }

    /// <summary>Runs a request in a new trace, waits until at least the specified number of spans have arrived, and returns them.</summary>
    public async Task<IReadOnlyList<ReceivedSpan>> TraceAsync(int count, Func<Task> request)
    {
        using var trace = new Activity("a request").SetIdFormat(ActivityIdFormat.W3C);
        trace.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        using (trace.Start())
        {
            await request();
        }

        ReceivedSpan[] spans = [];
        await Eventually.Is(() =>
            (spans = [.. _receiver.Spans.Where(span => span.TraceId == trace.TraceId.ToHexString())]).Length >= count);
        return spans;
    }

    /// <summary>Sends a command without trace context repeatedly, until the target server has exported a span for it.</summary>
    /// <returns>The service names of all servers that have exported a span for the command.</returns>
    public async Task<IReadOnlyList<string>> SendUntilExportedAsync(RedisEndpoint? endpoint, params string[] command)
    {
        var server = _servers.Servers.Single(one => one.Endpoint == endpoint);
        string[] seen = [];
        await Eventually.Is(async () =>
        {
            await RaftGroupServers.SendAsync(server, command);
            seen = [.. _receiver.Spans.Where(span => span.Name == command[0]).Select(span => span.Service).Distinct()];
            return seen.Contains(GetServiceName(endpoint));
        });
        return seen;
    }

    /// <summary>Returns the OpenTelemetry service name of the server at the specified endpoint.</summary>
    public string GetServiceName(RedisEndpoint? endpoint) =>
        $"raft-{_servers.Servers.TakeWhile(server => server.Endpoint != endpoint).Count() + 1}";
}
