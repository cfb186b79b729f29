using System.Diagnostics;
using System.Net;

namespace RedisLib.Telemetry;

/// <summary>Records traces and metrics for the connection to one node. Constant attributes are created once and reused.</summary>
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

    /// <summary>Records the remote address of the current connection.</summary>
    public void SetPeer(IPEndPoint? peer)
    {
        _peerAddress = peer?.Address.ToString();
        _peerPort = peer?.Port;
    }

    /// <summary>
    /// Starts an activity for a command or batch. Returns null if the activity is not sampled or the command is a background query.
    /// </summary>
    public Activity? StartActivity(string operation, int batchSize)
    {
        if (!RedisTelemetry.Source.HasListeners() || Activity.Current is { OperationName: RedisTelemetry.BackgroundActivity })
        {
            return null;
        }

        // Pass the tags at creation, because samplers see only an activity's initial tags.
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

    /// <summary>Sets the activity's error status, if any, and records the operation's duration.</summary>
    /// <param name="activity">The activity, or null if there is none.</param>
    /// <param name="operation">The operation name.</param>
    /// <param name="duration">The duration of the call.</param>
    /// <param name="statusCode">The error prefix of an error reply, or null.</param>
    /// <param name="errorType">
    /// The error prefix or exception type, or null on success. Don't pass an error message, which could contain command arguments.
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
