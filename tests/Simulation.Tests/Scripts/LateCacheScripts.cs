namespace Simulation.Tests.Scripts;

/// <summary>Tests that leases are denied to caches that repeatedly delay writes.</summary>
public sealed class LateCacheScripts
{
    private const string NoLease = ":0";

    [Fact]
    public void A_cache_that_keeps_missing_its_lease_is_suspended_and_others_are_not()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var (late, prompt) = (new Cache(script), new Cache(script));

        Assert.Equal(2, Enumerable.Range(0, 10).Count(_ => late.TryDelayWrite(milliseconds: 300)));
        Assert.NotEqual(NoLease, prompt.Renew());

        script.Run(milliseconds: 5000);
        Assert.NotEqual(NoLease, late.Renew());
    }

    [Fact]
    public void A_cache_that_often_acknowledges_just_in_time_is_suspended()
    {
        using var script = new ScriptedSimulation(nodeCount: 3, new Tuning { ElectionMilliseconds = 600 });
        var slow = new Cache(script);

        // Every third acknowledgment is prompt, but that doesn't reset the count of late ones.
        Assert.Equal(5, Enumerable.Range(1, 20).Count(write => slow.TryDelayWrite(milliseconds: write % 3 == 0 ? 10 : 150)));
    }

    [Fact]
    public void A_prompt_cache_keeps_its_lease()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var prompt = new Cache(script);

        Assert.Equal(20, Enumerable.Range(0, 20).Count(_ => prompt.TryDelayWrite(milliseconds: 10)));
    }

    [Fact]
    public void Reconnecting_does_not_lift_the_suspension_and_other_users_are_not_affected()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        script.Execute(script.Leader, "ACL", "SETUSER", "other", "on", "nopass", "+@all", "~*");

        Assert.Equal(4, Enumerable.Range(0, 10).Count(_ => new Cache(script).TryDelayWrite(milliseconds: 300)));
        Assert.NotEqual(NoLease, new Cache(script, "other").Renew());
    }

    private sealed class Cache
    {
        private readonly ScriptedSimulation _script;
        private readonly Func<string[], string> _leases;
        private readonly Func<string[], string> _data;
        private int _invalidations;

        public Cache(ScriptedSimulation script, string user = "default")
        {
            (_script, _leases, _data) = (script, script.Connect(script.Leader), script.Connect(script.Leader));
            _leases(["HELLO", "3", "AUTH", user, "any"]);
            _data(["CLIENT", "TRACKING", "ON", "REDIRECT", _leases(["RAFT.CACHE", "OPEN"])[1..]]);
        }

        public string Renew() => _leases(["RAFT.CACHE", "LEASE", $"{_invalidations}"]);

        /// <summary>
        /// Caches a key, writes it, and acknowledges the invalidation after a delay. Returns <see langword="false"/> if no lease was
        /// granted.
        /// </summary>
        public bool TryDelayWrite(double milliseconds)
        {
            if (Renew() == NoLease)
            {
                return false;
            }

            _data(["GET", "key"]);
            _script.Send(_script.Leader, ["SET", "key", "1"], _ => { });
            _script.Run(milliseconds);
            _leases(["RAFT.CACHE", "ACK", $"{++_invalidations}"]);
            return true;
        }
    }
}
