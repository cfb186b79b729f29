using System.Globalization;
using System.Net.Sockets;
using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Server.Features.Persistence.Snapshots;

/// <summary>Repeatedly increments two counters in a transaction and runs BGSAVE until the server is killed.</summary>
internal sealed class SaveLoad
{
    private readonly Thread _thread;
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _targetReplies;
    private Exception? _failure;
    private int _replies;

    /// <summary>Starts the load on a background thread.</summary>
    /// <param name="port">The server's port.</param>
    /// <param name="targetReplies">The number of replies to receive before the test may kill the server.</param>
    public SaveLoad(int port, int targetReplies)
    {
        _targetReplies = targetReplies;
        _thread = new Thread(() => Run(port)) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>Gets the minimum counter value in the last completed save, or <see langword="null"/> if no save has completed.</summary>
    public long? Saved { get; private set; }

    /// <summary>Gets the highest value that the counters can have.</summary>
    public long Sent { get; private set; }

    public Task WaitAsync() => _reached.Task;

    /// <summary>Waits until the connection is closed.</summary>
    public void Join()
    {
        _thread.Join();
        Assert.Null(_failure);
    }

    private void Run(int port)
    {
        try
        {
            using var connection = new TestConnection(port);
            Sent = long.Parse(connection.Execute("GET left").AsString(), CultureInfo.InvariantCulture);
            while (true)
            {
                Sent++;
                connection.ExecuteAll([.. new[] { "MULTI", "INCR left", "INCR right", "EXEC" }.Select(CommandRunner.Words)]);
                Assert.False(Execute(connection, "BGSAVE").IsError);
                WaitForSave(connection);
                Saved = Sent;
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
        finally
        {
            _reached.TrySetResult();
        }
    }

    private void WaitForSave(TestConnection connection)
    {
        string info;
        do
        {
            info = Execute(connection, "INFO persistence").AsString();
        }
        while (info.Contains("rdb_bgsave_in_progress:1", StringComparison.Ordinal));
        Assert.Contains("rdb_last_bgsave_status:ok", info, StringComparison.Ordinal);
    }

    private RedisLib.Resp.RespValue Execute(TestConnection connection, string line)
    {
        var reply = connection.Execute(line);
        if (++_replies == _targetReplies)
        {
            _reached.TrySetResult();
        }

        return reply;
    }
}
