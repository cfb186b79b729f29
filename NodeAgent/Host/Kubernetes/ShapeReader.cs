using System.Net;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using NodeAgent.Host.Platform;

namespace NodeAgent.Host.Kubernetes;

/// <summary>Copies the sizes of a topology's StatefulSets to the node. A group that is stopped or unreadable keeps its last size.</summary>
internal sealed class ShapeReader(KubernetesApi api, PodFiles files, Func<string, string?> environment, Action<string> log)
{
    /// <summary>The number of consecutive rejected requests after which the StatefulSet or its namespace is considered deleted.</summary>
    private const int MaxRejections = 3;

    private StatefulSet? _servers;
    private StatefulSet? _sentinels;
    private TopologyShape? _written;
    private int _rejections;

    public bool HasShape => _written is not null;

    public async Task UpdateAsync()
    {
        _servers = await ReadAsync(environment("SERVER_GROUP") ?? "") ?? _servers;
        _sentinels = environment("SENTINEL_GROUP") is { } sentinels ? await ReadAsync(sentinels) ?? _sentinels : new(0, 0);
        if (_servers is null || _sentinels is null)
        {
            return;
        }

        var shape = new TopologyShape(_servers.Size, _sentinels.Size, _servers.ReplicasPerShard);
        if (shape != _written && SmallFile.TryWriteLine(files.Shape, shape.ToString()))
        {
            _written = shape;
            log($"servers: {shape.Servers}, sentinels: {shape.Sentinels}");
        }
    }

    private async Task<StatefulSet?> ReadAsync(string name)
    {
        var (status, group) = await api.GetStatefulSetAsync(name);
        if (name == HostNames.GetGroup(environment("NODE") ?? ""))
        {
            _rejections = status switch
            {
                HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden or HttpStatusCode.NotFound => _rejections + 1,
                HttpStatusCode.OK => 0,
                _ => _rejections,
            };
            if (group?.Size == 0 || _rejections >= MaxRejections)
            {
                _ = SmallFile.TryWriteLine(files.Stopped, "");
            }
            else if (group is not null)
            {
                File.Delete(files.Stopped);
            }
        }

        return group?.Size > 0 ? group : null;
    }
}
