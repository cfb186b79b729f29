using System.Net.Sockets;
using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Generates write load on multiple connections until the server is killed. Each connection uses its own keys and counts the steps that
/// were sent and acknowledged.
/// </summary>
internal sealed class WriteLoad
{
    private readonly Writer[] _writers;
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _target = int.MaxValue;
    private int _acknowledged;

    public WriteLoad(int port, int round, int writers)
    {
        _writers = [.. Enumerable.Range(0, writers).Select(number => new Writer(this, $"round{round}:writer{number}", port))];
        foreach (var writer in _writers)
        {
            writer.Start();
        }
    }

    /// <summary>Waits until the specified number of steps have been acknowledged.</summary>
    public Task WaitForAsync(int acknowledged)
    {
        Volatile.Write(ref _target, acknowledged);
        return _reached.Task;
    }

    /// <summary>Waits until all connections are closed.</summary>
    public void Join()
    {
        foreach (var writer in _writers)
        {
            writer.Join();
        }
    }

    /// <summary>
    /// Asserts that the server has every acknowledged write and no write that wasn't sent, and that the counters haven't changed since the
    /// first check.
    /// </summary>
    public void Check(TestConnection connection)
    {
        foreach (var writer in _writers)
        {
            writer.Check(connection);
        }
    }

    private void OnStepAcknowledged()
    {
        if (Interlocked.Increment(ref _acknowledged) >= Volatile.Read(ref _target))
        {
            _reached.TrySetResult();
        }
    }

    private sealed class Writer(WriteLoad load, string name, int port)
    {
        private Thread? _thread;
        private Exception? _failure;
        private long _sent;
        private long _acknowledged;
        private long? _found;

        public void Start()
        {
            _thread = new Thread(Run) { IsBackground = true };
            _thread.Start();
        }

        public void Join()
        {
            _thread!.Join();
            Assert.Null(_failure);
        }

        public void Check(TestConnection connection)
        {
            var count = Number(connection.Execute($"GET {name}:count").ToString());
            Assert.InRange(count, _acknowledged, _sent);
            Assert.Equal(_found ?? count, count);
            _found = count;

            // A connection's steps are applied in order. The last step may be partially applied, but its transaction must be atomic.
            var list = connection.Execute($"LRANGE {name}:list 0 -1").AsArray().Select(value => Number(value.AsString())).ToArray();
            Assert.Equal(Enumerable.Range(1, list.Length).Select(number => (long)number), list);
            Assert.InRange(list.Length, _acknowledged, count);
            var left = Number(connection.Execute($"GET {name}:left").ToString());
            Assert.Equal(left, Number(connection.Execute($"GET {name}:right").ToString()));
            Assert.InRange(left, _acknowledged, list.Length);
            for (var number = 1; number <= _acknowledged; number += 100)
            {
                Assert.Equal($"{number}", connection.Execute($"GET {name}:{number}").AsString());
            }
        }

        private static long Number(string? text) => text is null || !long.TryParse(text, out var number) ? 0 : number;

        private void Run()
        {
            try
            {
                using var connection = new TestConnection(port);
                while (true)
                {
                    _sent++;
                    Step(connection);
                    _acknowledged++;
                    load.OnStepAcknowledged();
                }
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                // The server was killed.
            }
            catch (Exception error)
            {
                _failure = error;
            }
        }

        private void Step(TestConnection connection)
        {
            string[] requests =
            [
                $"INCR {name}:count", $"RPUSH {name}:list {_sent}", $"SET {name}:{_sent} {_sent}",
                "MULTI", $"INCR {name}:left", $"INCR {name}:right", "EXEC",
            ];
            foreach (var reply in connection.ExecuteAll([.. requests.Select(CommandRunner.Words)]))
            {
                Assert.False(reply.IsError, reply.ToString());
            }
        }
    }
}
