using System.Globalization;
using RaftNode.Tests.Commands;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

/// <summary>
/// A client that sends pipelines whose replies tell to which request they belong, and looks at each of them. When its connection ends it makes
/// another one.
/// </summary>
/// <param name="number">Which client it is.</param>
/// <param name="ports">The ports of the servers that it may ask.</param>
internal sealed class ProxyStorm(int number, IReadOnlyList<int> ports)
{
    /// <summary>The errors that a client may get instead of a reply while leaders change.</summary>
    private static readonly string[] Excuses = ["TIMEOUT", "NOTLEADER", "MOVED", "CLUSTERDOWN", "EXECABORT", "UNBLOCKED", "LOADING"];

    private readonly Random _random = new(number);
    private readonly List<(string Line, Func<RespValue, bool> Fits)> _pipeline = [];
    private int _sent;

    /// <summary>The number of replies that were the right ones.</summary>
    public int Right { get; private set; }

    /// <summary>The number of times that it was told that something was not done, or may not have been.</summary>
    public int Excused { get; private set; }

    /// <summary>The number of connections that it has had.</summary>
    public int Connections { get; private set; }

    /// <summary>The number of times that its counter was increased for certain.</summary>
    public int Increments { get; private set; }

    /// <summary>The number of times that the counter may have been increased beside that.</summary>
    public int Unknown { get; private set; }

    /// <summary>The name of its counter.</summary>
    public string Counter => $"storm:{number}";

    /// <summary>Asks until it is told to end.</summary>
    public void Run(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            Connections++;
            try
            {
                using var connection = new TestConnection(ports[_random.Next(ports.Count)]);
                while (!end.IsCancellationRequested)
                {
                    Ask(connection);
                }
            }
            catch (IOException)
            {
                // It was killed. What it was not answered any more may have been done.
                Unknown += _pipeline.Count(request => request.Line.StartsWith("INCR", StringComparison.Ordinal));
            }
        }
    }

    private void Ask(TestConnection connection)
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
            var (line, fits) = _pipeline[0];
            _pipeline.RemoveAt(0);
            Judge(line, fits, reply);
        }
    }

    private void Judge(string line, Func<RespValue, bool> fits, RespValue reply)
    {
        var isExcuse = reply.IsError && Excuses.Contains(reply.AsString().Split(' ')[0]);
        Assert.True(isExcuse ? !IsOwn(line) : fits(reply), $"client {number}: {line} was answered {reply}");
        Right += isExcuse ? 0 : 1;
        Excused += isExcuse ? 1 : 0;
        if (line.StartsWith("INCR", StringComparison.Ordinal))
        {
            Increments += isExcuse ? 0 : 1;
            Unknown += isExcuse && reply.AsString().StartsWith("TIMEOUT", StringComparison.Ordinal) ? 1 : 0;
        }
    }

    /// <summary>Whether the server that was asked answers by itself, whoever leads.</summary>
    private static bool IsOwn(string line) => line == "MULTI" || line.StartsWith("ECHO", StringComparison.Ordinal);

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
                // The key is there when it was set before, and its value is its own name.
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

                Add("EXEC", reply => reply.AsArray().Select(item => item.AsInt64()).SequenceEqual(Enumerable.Range(1, count).Select(length => (long)length)));
                break;
        }
    }

    private static Func<RespValue, bool> Is(int expected) => reply => reply.ToString() == expected.ToString(CultureInfo.InvariantCulture);

    private void Add(string line, Func<RespValue, bool> fits) => _pipeline.Add((line, fits));
}
