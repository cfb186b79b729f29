namespace Simulation.Tests.Scripts;

/// <summary>Tests how individual writes are replicated and applied.</summary>
public sealed class ExecutionScripts
{
    /// <summary>A sample of write commands for the main data types, including commands that depend on randomness or the clock.</summary>
    private static readonly string[] Writes =
    [
        "SET s v", "APPEND s w", "SETRANGE s 1 x", "SETEX t 100 v", "GETEX t PX 5000", "MSET a 1 b 2", "INCR a", "INCRBYFLOAT a 0.1",
        "GETDEL b",
        "RPUSH l a b c d", "LPOP l", "LMOVE l k LEFT RIGHT", "LSET l 0 z", "SADD set a b c d", "SMOVE set other a", "SPOP set",
        "HSET h f 1 g 2",
        "HINCRBYFLOAT h f 0.5", "HDEL h g", "ZADD z 1 a 2 b", "ZINCRBY z 3 a", "ZPOPMIN z", "COPY s c", "RENAME c d", "PEXPIRE d 5000",
        "PERSIST d", "UNLINK d",
        "FLUSHALL",
    ];

    /// <summary>The simulation also verifies after each entry that all nodes have the same data (invariant I5).</summary>
    [Fact]
    public void J1_each_write_is_one_log_entry_that_every_node_applies_once()
    {
        using var script = new ScriptedSimulation(nodeCount: 5);
        script.Execute(script.Leader, "SADD", "set", "a");
        script.WaitForCatchUp();
        foreach (var write in Writes)
        {
            var before = script.Leader.Core!.Last.Index;

            var reply = script.Execute(script.Leader, write.Split(' '));

            Assert.False(reply.StartsWith('-'), $"{write}: {reply}");
            script.WaitForCatchUp();
            Assert.Equal((write, before + 1), (write, script.Leader.Core!.Last.Index));
        }
    }
}
