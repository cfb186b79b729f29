using System.Diagnostics;
using System.Net;

namespace RedisLib.Telemetry;

/// <summary>Records the telemetry of one node's connection; the attributes that never change are made once.</summary>
internal sealed class NodeTelemetry
{
    private object? _peerAddress;
    private object? _peerPort;

    public NodeTelemetry(RedisEndpoint endpoint, string database, string? topologyName, RedisMode? topologyMode)
    {
        Endpoint = endpoint;
        TopologyName = topologyName;
        List<KeyValuePair<string, object?>> tags =
        [
            new(Attributes.System, "redis"),
            new(Attributes.Namespace, database),
            new(Attributes.ServerAddress, endpoint.Host),
            new(Attributes.ServerPort, endpoint.Port),
        ];
        if (topologyName is not null)
        {
            tags.Add(new(Attributes.Topology, topologyName));
        }

        if (topologyMode is { } mode)
        {
            tags.Add(new(Attributes.Mode, ModeNames.Of(mode)));
        }

        Tags = [.. tags];
    }

    public RedisEndpoint Endpoint { get; }

    public string? TopologyName { get; }

    public KeyValuePair<string, object?>[] Tags { get; }

    /// <summary>Notes the address that a link was made to.</summary>
    public void ConnectedTo(IPEndPoint? peer)
    {
        _peerAddress = peer?.Address.ToString();
        _peerPort = peer?.Port;
    }

    /// <summary>
    /// Starts the span of a command or of a batch; null when it is not sampled, and for a connection's background queries.
    /// </summary>
    public Activity? StartActivity(string operation, int batchSize)
    {
        if (!RedisTelemetry.Source.HasListeners() || Activity.Current is { OperationName: RedisTelemetry.BackgroundActivity })
        {
            return null;
        }

        // A sampler sees only the attributes that a span starts with.
        KeyValuePair<string, object?>[] tags = [.. Tags, new(Attributes.OperationName, operation)];
        var activity = RedisTelemetry.Source.StartActivity(ActivityKind.Client, tags: tags, name: operation);
        if (activity is { IsAllDataRequested: true })
        {
            activity.SetTag(Attributes.PeerAddress, _peerAddress);
            activity.SetTag(Attributes.PeerPort, _peerPort);
            if (batchSize > 1)
            {
                activity.SetTag(Attributes.BatchSize, batchSize);
            }
        }

        return activity;
    }

    /// <summary>Ends the span and records the duration.</summary>
    /// <param name="activity">The span, or null.</param>
    /// <param name="operation">The command's name.</param>
    /// <param name="duration">From the call to its end.</param>
    /// <param name="statusCode">The code of an error reply, or null.</param>
    /// <param name="errorType">
    /// The code of an error reply or the type of an exception, or null. Never its message, which may quote arguments.
    /// </param>
    public void End(Activity? activity, string operation, TimeSpan duration, string? statusCode, string? errorType)
    {
        if (activity is not null && errorType is not null)
        {
            activity.SetTag(Attributes.StatusCode, statusCode);
            activity.SetTag(Attributes.ErrorType, errorType);
            activity.SetStatus(ActivityStatusCode.Error, errorType);
        }

        if (RedisTelemetry.OperationDuration.Enabled)
        {
            var tags = new TagList(Tags) { { Attributes.OperationName, operation } };
            if (errorType is not null)
            {
                tags.Add(Attributes.ErrorType, errorType);
            }

            if (statusCode is not null)
            {
                tags.Add(Attributes.StatusCode, statusCode);
            }

            RedisTelemetry.OperationDuration.Record(duration.TotalSeconds, tags);
        }
    }
}
