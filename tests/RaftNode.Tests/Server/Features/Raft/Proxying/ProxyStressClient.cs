using System.Globalization;
using RaftNode.Tests.Commands;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

/// <summary>
/// A stress test client that sends random pipelines and verifies that each reply matches its request. The client reconnects when its
/// connection is closed.
/// </summary>
/// <param name="number">The client's number, which is also its random seed.</param>
/// <param name="ports">The ports of the servers that the client can connect to.</param>
internal sealed class ProxyStressClient(int number, IReadOnlyList<int> ports)
{
    /// <summary>The error codes that a client is allowed to receive during a leader change.</summary>
    private static readonly string[] AllowedErrors = ["TIMEOUT", "NOTLEADER", "MOVED", "CLUSTERDOWN", "EXECABORT", "UNBLOCKED", "LOADING"];

    private readonly Random _random = new(number);
    private readonly List<(string Line, Func<RespValue, bool> Fits)> _pipeline = [];
    private int _sent;

    /// <summary>Gets the number of correct replies.</summary>
    public int Succeeded { get; private set; }

    /// <summary>Gets the number of requests that failed with an allowed error.</summary>
    public int Failed { get; private set; }

    /// <summary>Gets the number of connections that the client has opened.</summary>
    public int Connections { get; private set; }

    /// <summary>Gets the number of acknowledged counter increments.</summary>
    public int Increments { get; private set; }

    /// <summary>Gets the number of counter increments whose outcome is unknown.</summary>
    public int Unknown { get; private set; }

    /// <summary>Gets the key of this client's counter.</summary>
    public string Counter => $"storm:{number}";

    /// <summary>Sends pipelines until cancellation is requested.</summary>
    public void Run(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            Connections++;
            try
            {
                using var connection = new TestConnection(ports[_random.Next(ports.Count)]);
                while (!cancellationToken.IsCancellationRequested)
                {
                    SendPipeline(connection);
                }
            }
            catch (IOException)
            {
                // The connection was killed. Requests without a reply may have been executed.
                Unknown += _pipeline.Count(request => request.Line.StartsWith("INCR", StringComparison.Ordinal));
            }
        }
    }

    private void SendPipeline(TestConnection connection)
    {
        _pipeline.Clear();
        for (var i = _random.Next(1, 30); i > 0; i--)
        {
            Add(_random.Next(6));
        }

        connection.SendAll([.. _pipeline.Select(request => CommandRunner.Words(request.Line))]);
        while (_pipeline.Count > 0)
        {
            var reply = connection.Receive();
            var (line, isValid) = _pipeline[0];
            _pipeline.RemoveAt(0);
            Verify(line, isValid, reply);
        }
    }

    private void Verify(string line, Func<RespValue, bool> isValid, RespValue reply)
    {
        var isAllowedError = reply.IsError && AllowedErrors.Contains(reply.AsString().Split(' ')[0]);
        Assert.True(isAllowedError ? !IsLocal(line) : isValid(reply), $"Client {number} received an unexpected reply to '{line}': {reply}");
        Succeeded += isAllowedError ? 0 : 1;
        Failed += isAllowedError ? 1 : 0;
        if (line.StartsWith("INCR", StringComparison.Ordinal))
        {
            Increments += isAllowedError ? 0 : 1;
            Unknown += isAllowedError && reply.AsString().StartsWith("TIMEOUT", StringComparison.Ordinal) ? 1 : 0;
        }
    }

    /// <summary>Returns whether a node executes the command locally instead of forwarding it to the leader.</summary>
    private static bool IsLocal(string line) => line == "MULTI" || line.StartsWith("ECHO", StringComparison.Ordinal);

    private void Add(int kind)
    {
        var tag = $"{number}:{++_sent}";
        switch (kind)
        {
            case 0:
                Add($"ECHO {tag}", reply => reply.AsString() == tag);
                break;
            case 1:
                Add($"INCR {Counter}", reply => reply.AsInt64() > Increments && reply.AsInt64() <= Increments + Unknown + 1);
                break;
            case 2:
                // The key exists only if it was set earlier, in which case its value equals its name.
                var key = $"{number}:{_random.Next(1, _sent + 1)}";
                Add($"GET {key}", reply => reply.IsNull || reply.AsString() == key);
                break;
            case 3:
                Add($"SET {tag} {tag}", reply => reply.AsString() == "OK");
                break;
            case 4:
                Add($"LPUSH {tag}:list {string.Join(' ', Enumerable.Range(0, (_sent % 7) + 1))}", Is((_sent % 7) + 1));
                break;
            default:
                var count = _random.Next(1, 5);
                Add("MULTI", reply => reply.AsString() == "OK");
                for (var i = 0; i < count; i++)
                {
                    Add($"SETRANGE {tag}:text {i} x", reply => reply.AsString() == "QUEUED");
                }

                Add("EXEC", reply => reply.AsArray().Select(item => item.AsInt64())
                    .SequenceEqual(Enumerable.Range(1, count).Select(length => (long)length)));
                break;
        }
    }

    private static Func<RespValue, bool> Is(int expected) => reply => reply.ToString() == expected.ToString(CultureInfo.InvariantCulture);

    private void Add(string line, Func<RespValue, bool> isValid) => _pipeline.Add((line, isValid));
}
