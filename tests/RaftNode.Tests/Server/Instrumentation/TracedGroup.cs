using System.Diagnostics;
using RedisLib;
using RedisLib.Telemetry;
using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

/// <summary>A group of real servers that send their spans, and a client whose requests are sampled when they are made in <see cref="TraceAsync"/>.</summary>
public sealed class TracedGroup : IAsyncLifetime
{
    private readonly OtlpReceiver _receiver = new();
    private readonly ActivityListener _listener = new()
    {
        ShouldListenTo = source => source.Name == RedisTelemetry.ActivitySourceName,

        // Clients of other tests are heard as well: theirs have no span above them.
        Sample = (ref options) => options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
    };

    private RaftGroupServers _servers = null!;

    public IRedisConnection Client { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        ActivitySource.AddActivityListener(_listener);
        _servers = await RaftGroupServers.StartAsync(0);
        for (var i = 1; i <= 3; i++)
        {
            // A leader that steps down on a busy machine makes the client repeat a command, and the trace has it twice.
            await _servers.AddServerAsync(
                _receiver.EnvironmentFor($"raft-{i}"), "--slowlog-log-slower-than", "-1", "--raft.election-timeout", "3000");
        }

        await _servers.FormAsync();
        Client = await ConnectAsync(ReadPreference.Master);
    }

    /// <summary>Makes one more client, which knows who leads and who follows.</summary>
    public async Task<IRedisConnection> ConnectAsync(ReadPreference readFrom)
    {
        var client = RedisConnection.Create(new RedisOptions { Mode = RedisMode.Raft, ReadFrom = readFrom, Endpoints = [.. _servers.Servers.Select(server => server.Endpoint)] });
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

    /// <summary>Makes a request in a trace of its own, and answers as many spans of that trace as there are to be.</summary>
    public async Task<IReadOnlyList<ReceivedSpan>> TraceAsync(int count, Func<Task> request)
    {
        using var trace = new Activity("a request").SetIdFormat(ActivityIdFormat.W3C);
        trace.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        using (trace.Start())
        {
            await request();
        }

        ReceivedSpan[] spans = [];
        await Eventually.Is(() => (spans = [.. _receiver.Spans.Where(span => span.TraceId == trace.TraceId.ToHexString())]).Length >= count);
        return spans;
    }

    /// <summary>Makes a request over a connection that knows of no traces until the server that is asked has sent a span of it.</summary>
    /// <returns>The servers that have sent one by then.</returns>
    public async Task<IReadOnlyList<string>> AskUntilSeenAsync(RedisEndpoint? endpoint, params string[] command)
    {
        var server = _servers.Servers.Single(one => one.Endpoint == endpoint);
        string[] seen = [];
        await Eventually.Is(async () =>
        {
            await RaftGroupServers.AskAsync(server, command);
            seen = [.. _receiver.Spans.Where(span => span.Name == command[0]).Select(span => span.Service).Distinct()];
            return seen.Contains(ServiceOf(endpoint));
        });
        return seen;
    }

    /// <summary>Returns the name that the server at an address gives itself.</summary>
    public string ServiceOf(RedisEndpoint? endpoint) => $"raft-{_servers.Servers.TakeWhile(server => server.Endpoint != endpoint).Count() + 1}";
}
