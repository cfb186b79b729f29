using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Keeps a server from accepting writes, by requiring more replicas than it can have.</summary>
internal sealed class WriteGate(Node node)
{
    private const string ReplicasSetting = "min-replicas-to-write";
    private const string LagSetting = "min-replicas-max-lag";
    private const string UnreachableReplicas = "1000";

    /// <summary>Redis's default for <see cref="LagSetting"/>. With 0, it would ignore the number of replicas.</summary>
    private const string DefaultLag = "10";

    private string _replicas = node.ServerSettings.Get(ReplicasSetting, "min-slaves-to-write") ?? "0";
    private string _lag = node.ServerSettings.Get(LagSetting, "min-slaves-max-lag") ?? DefaultLag;
    private bool _isPaused;

    /// <summary>Whether the last command opened the gate. It has taken effect only if <see cref="_confirmed"/> is the latest.</summary>
    private bool _isOpen;
    private int _sent;
    private int _confirmed;

    public static IReadOnlyList<string> ClosedSettings { get; } =
        [$"{ReplicasSetting} {UnreachableReplicas}", $"{LagSetting} {DefaultLag}"];

    public bool IsOpen => _isOpen && _confirmed == _sent;

    /// <summary>Gets the number of replicas that the user's own setting requires.</summary>
    public int RequiredReplicas => int.TryParse(_replicas, out var count) ? count : 0;

    /// <summary>Restores the user's settings, and returns whether that has taken effect.</summary>
    public async Task<bool> OpenAsync()
    {
        if (!IsOpen)
        {
            (_isOpen, var number) = (true, ++_sent);
            _confirmed = await node.RunAsync(Set(ReplicasSetting, _replicas), Set(LagSetting, _lag)) ? number : _confirmed;
        }

        return IsOpen;
    }

    /// <summary>Makes the server reject writes, and returns whether that has taken effect.</summary>
    public async Task<bool> CloseAsync()
    {
        if (_isOpen || _confirmed != _sent)
        {
            (_isOpen, var number) = (false, ++_sent);
            var replies = await node.SendAsync(
                Get(ReplicasSetting), Get(LagSetting), Set(LagSetting, DefaultLag), Set(ReplicasSetting, UnreachableReplicas));
            if (replies is [var replicas, var lag, _, _] && !replies.Any(reply => reply.IsError))
            {
                _confirmed = number;

                // Keep the values that the user has set at run time.
                if (replicas.AsArray()[1].AsString() is var value and not UnreachableReplicas)
                {
                    (_replicas, _lag) = (value, lag.AsArray()[1].AsString());
                }
            }
        }

        return !_isOpen && _confirmed == _sent;
    }

    /// <summary>Makes writes wait instead of failing. The server ends the pause by itself after the specified time.</summary>
    public Task<bool> PauseAsync(TimeSpan time)
    {
        _isPaused = true;
        return node.RunAsync(RedisCommand.Create("CLIENT", "PAUSE", (long)time.TotalMilliseconds, "WRITE"));
    }

    /// <summary>Ends the pause, and returns whether there was one.</summary>
    public async Task<bool> UnpauseAsync()
    {
        if (!_isPaused)
        {
            return false;
        }

        _isPaused = false;
        if (!await node.RunAsync(RedisCommand.Create("CLIENT", "UNPAUSE")))
        {
            _isPaused = true;
        }

        return true;
    }

    private static RedisCommand Get(string name) => RedisCommand.Create("CONFIG", "GET", name);

    private static RedisCommand Set(string name, string value) => RedisCommand.Create("CONFIG", "SET", name, value);
}
