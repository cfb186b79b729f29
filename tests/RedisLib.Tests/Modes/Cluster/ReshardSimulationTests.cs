using RedisLib.Slots;
using static RedisLib.Tests.Modes.Cluster.SimulatedCluster;

namespace RedisLib.Tests.Modes.Cluster;

/// <summary>Runs the real resharding logic against a <see cref="SimulatedCluster"/>.</summary>
public sealed class ReshardSimulationTests
{
    private const long Limit = 1000 * Mebibyte;

    private readonly Dictionary<string, long> _keys = [];
    private SimulatedCluster _cluster = new(shards: 4, owners: 4, Limit);

    private SimulatedNode[] LastShard => [_cluster.Nodes[3], _cluster.Nodes[7]];

    /// <summary>Set <c>RESHARD_SEEDS</c> to run more seeds.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Every_resize_keeps_all_keys_and_libraries_and_ends_balanced_or_rolled_back()
    {
        var seeds = int.TryParse(Environment.GetEnvironmentVariable("RESHARD_SEEDS"), out var count) ? count : 130;
        HashSet<string> outcomes = [];
        List<string> failures = [];
        for (var seed = 0; seed < seeds; seed++)
        {
            try
            {
                outcomes.Add(await RunAsync(new Random(seed)));
            }
            catch (Exception failure)
            {
                failures.Add($"Seed {seed}: {failure}\n{string.Join('\n', _cluster.Log)}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.Equal(["balanced", "refused", "rolled back"], outcomes.Order());
    }

    [Fact]
    public async Task Large_slots_are_spread_over_the_targets_if_neighbors_would_not_fit_together()
    {
        Fill(slot: 16000, keys: 48, 10 * Mebibyte);
        Fill(slot: 16001, keys: 48, 10 * Mebibyte);

        await _cluster.ReshardAsync(3, LastShard);

        AssertBalanced(3);
        AssertIntact();
    }

    [Fact]
    public async Task A_new_shard_that_only_has_room_for_the_smallest_slots_is_reported()
    {
        _cluster = new(shards: 4, owners: 3);
        _cluster.Nodes[3].Settings["maxmemory"] = _cluster.Nodes[3].File["maxmemory"] = $"{Limit / 4}";
        Fill(slot: 16383, keys: 30, 10 * Mebibyte);
        Fill(slot: 10923, keys: 30, 10 * Mebibyte);

        await _cluster.ReshardAsync(4, []);

        AssertIntact();
        Assert.Contains("smallest slots", Assert.Single(_cluster.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_with_a_lower_limit_stops_the_resize()
    {
        Fill(slot: 16000, keys: 50, 10 * Mebibyte);
        _cluster.Nodes[4..7].ForEach(replica => replica.Settings["maxmemory"] = replica.File["maxmemory"] = $"{Limit / 2}");

        await AssertRefusedAsync("maxmemory is 500 MiB");
    }

    [Theory]
    [InlineData("MIGRATE", "MIGRATE")]
    [InlineData("RESTORE-ASKING", "RESTORE-ASKING")]
    [InlineData("FUNCTION", "FUNCTION")]
    [InlineData("CONFIG", "'16000:0'")]
    [InlineData("CONFIG MEMORY", "MEMORY USAGE")]
    public async Task A_missing_command_stops_the_resize_before_it_starts(string disabled, string expected)
    {
        Fill(slot: 16000, keys: 1, 300 * Mebibyte);
        Fill(slot: 16001, keys: 200, Mebibyte);
        _cluster.Nodes[3].Data.Libraries["one"] = "one v1";
        _cluster.Disabled.UnionWith(disabled.Split(' '));

        await AssertRefusedAsync(expected);
    }

    [Fact]
    public async Task Different_code_under_one_library_name_stops_the_resize()
    {
        (_cluster.Nodes[0].Data.Libraries["one"], _cluster.Nodes[3].Data.Libraries["one"]) = ("one v1", "one v2");

        await AssertRefusedAsync("'one' has different code");
    }

    [Fact]
    public async Task A_target_with_too_few_replicas_to_accept_writes_stops_the_resize()
    {
        _cluster.Configure("min-replicas-to-write", 2);

        await AssertRefusedAsync("min-replicas-to-write is 2");
    }

    [Fact]
    public async Task A_resize_waits_for_a_target_that_rejects_writes_after_a_restart()
    {
        var closedTime = TimeSpan.FromSeconds(20);
        var start = _cluster.GetTimestamp();
        _cluster.Interfere = () =>
        {
            _cluster.Configure("min-replicas-to-write", _cluster.GetElapsedTime(start) < closedTime ? 1000 : 0);
            return false;
        };

        await _cluster.ReshardAsync(3, LastShard);

        Assert.True(_cluster.GetElapsedTime(start) >= closedTime);
        AssertBalanced(masters: 3);
        AssertIntact();
    }

    [Fact]
    public async Task A_resize_waits_for_a_target_that_restarts_while_slots_are_moving()
    {
        var closedTime = TimeSpan.FromSeconds(20);
        long? restart = null;
        _cluster.Interfere = () =>
        {
            if (restart is null && _cluster.Nodes[3].Migrating.Count > 0)
            {
                restart = _cluster.GetTimestamp();
                _cluster.Crash(_cluster.Nodes[0], failsOver: false);
            }

            _cluster.Configure("min-replicas-to-write", restart is { } time && _cluster.GetElapsedTime(time) < closedTime ? 1000 : 0);
            return false;
        };

        await _cluster.ReshardAsync(3, LastShard);

        Assert.True(_cluster.GetElapsedTime(restart!.Value) >= closedTime);
        AssertBalanced(masters: 3);
        AssertIntact();
    }

    [Fact]
    public async Task A_key_above_a_request_limit_that_cannot_be_raised_is_named_and_the_resize_is_rolled_back()
    {
        Fill(slot: 16000, keys: 1, 2 * Mebibyte);
        Fill(slot: 16000, keys: 300, 100);
        _cluster.Configure("proto-max-bulk-len", Mebibyte);
        _cluster.Disabled.Add("CONFIG");

        await AssertRefusedAsync("'16000:0'");
    }

    [Fact]
    public async Task A_leaving_master_without_slots_hands_over_its_libraries()
    {
        _cluster = new(shards: 4, owners: 3);
        _cluster.Nodes[3].Data.Libraries["one"] = "one v1";

        await _cluster.ReshardAsync(3, LastShard);

        Assert.Contains("one", _cluster.Nodes[0].Data.Libraries.Keys);
    }

    [Fact]
    public async Task A_target_and_its_replica_cannot_evict_while_it_imports_slots()
    {
        HashSet<string> policies = [];
        _cluster.Interfere = () =>
        {
            policies.UnionWith(_cluster.Nodes.Where(node => (node.Master ?? node).Importing.Count > 0)
                .Select(node => node.Settings["maxmemory-policy"]));
            return false;
        };

        await _cluster.ReshardAsync(3, LastShard);

        Assert.Equal("noeviction", Assert.Single(policies));
        AssertIntact();
    }

    [Fact]
    public async Task An_eviction_on_a_source_is_reported()
    {
        _cluster.Interfere = () =>
        {
            if (_keys.Count == 0 && _cluster.Nodes[3].Migrating.Count > 0)
            {
                Fill(slot: 16383, keys: 1, Limit);
            }

            return false;
        };

        await _cluster.ReshardAsync(3, LastShard);

        Assert.Contains("evicted 1 key ", Assert.Single(_cluster.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(4, false)]
    public async Task A_restart_is_reported_if_the_node_is_a_master(int index, bool isReported)
    {
        _cluster.Interfere = () =>
        {
            if (_cluster.Nodes[index].Restarts == 0 && _cluster.Nodes[3].Migrating.Count > 0)
            {
                _cluster.Crash(_cluster.Nodes[index], failsOver: false);
            }

            return false;
        };

        await _cluster.ReshardAsync(3, LastShard);

        Assert.Equal(isReported, _cluster.Warnings.Any(warning => warning.Contains("restarted", StringComparison.Ordinal)));
    }

    /// <summary>Builds a random cluster, and resizes it while faults occur. A canceled resize is followed by a rebalance.</summary>
    private async Task<string> RunAsync(Random random)
    {
        var isGrowing = random.Next(3) == 0;
        CreateCluster(random, owners: isGrowing ? 3 : 4);
        var libraries = _cluster.Owners.Select(owner => owner.Data.Libraries.Keys.ToArray()).ToArray();
        if (random.Next(4) == 0)
        {
            OpenSlot();
        }

        var (masters, leaving) = isGrowing ? (4, []) : (3, LastShard);
        var (faults, hasFailedOver) = (random.Next(6), false);
        while (true)
        {
            using var cancel = new CancellationTokenSource();
            var (before, hadFailedOver) = (GetLayout(), hasFailedOver);
            int[] open = [.. _cluster.Nodes.SelectMany(node => node.Importing.Keys.Concat(node.Migrating.Keys))];
            var distance = _cluster.IsAtomic ? 60 : 8000;
            var countdown = 0;

            // A fault can hit any command. A short distance lets one hit the recovery from another.
            _cluster.Interfere = () =>
            {
                if (countdown == 0)
                {
                    countdown = 2 + random.Next(random.Next(2) == 0 ? 60 : distance);
                }

                return --countdown == 0 && faults-- > 0 && Inject(random, before, cancel, ref hasFailedOver);
            };
            var failure = await Record.ExceptionAsync(() => _cluster.ReshardAsync(masters, leaving, cancel.Token));
            _cluster.Log.Add($"{masters} shards: {failure?.Message ?? "complete"} {string.Join(' ', _cluster.Warnings)}");

            Assert.False(_cluster.WasBlockedTooLong);
            var isReported = _cluster.Warnings.Any(warning => warning.Contains("failed over", StringComparison.Ordinal));
            Assert.True(isReported == (hasFailedOver && !hadFailedOver), $"Reported: {isReported}");
            if (failure is OperationCanceledException)
            {
                (masters, leaving) = (_cluster.Owners.Distinct().Count(), []);
                continue;
            }

            AssertIntact();
            Assert.All(Enumerable.Range(0, HashSlot.Count).Where(slot => libraries[slot].Length > 0), slot =>
                Assert.True(Array.TrueForAll(libraries[slot], _cluster.Owners[slot].Data.Libraries.ContainsKey)));
            if (failure is null)
            {
                AssertBalanced(masters);
                return "balanced";
            }

            Assert.True(failure is RedisAdministrationException { IsPermanent: true }, $"{failure}");
            Assert.True(GetLayout().Index().All(slot => slot.Item == before[slot.Index] || open.Contains(slot.Index)), failure.Message);
            return failure.Message.Contains("rolled back", StringComparison.Ordinal) ? "rolled back" : "refused";
        }
    }

    private void CreateCluster(Random random, int owners)
    {
        _keys.Clear();
        _cluster = new(shards: 4, owners, random.Next(5) == 0 ? 0 : Limit, random.Next(2) == 0 ? "noeviction" : "allkeys-lru")
        {
            IsAtomic = random.Next(2) == 0,
        };
        _cluster.Configure("proto-max-bulk-len", random.Next(2) == 0 ? Mebibyte : Limit);
        _cluster.Disabled.UnionWith(random.Next(4) == 0 ? ["FLUSHALL", "FLUSHDB"] : []);
        foreach (var master in _cluster.Nodes[..owners])
        {
            master.Data.Libraries["common"] = "common v1";
            master.Data.Libraries[master.Id] = $"{master.Id} v1";
            var (first, goal) = (Array.IndexOf(_cluster.Owners, master), Limit * random.Next(30, 70) / 100);
            while (master.Used < goal)
            {
                // Most of the data is in a few hash tags and very large keys.
                var (keys, bytes) = random.Next(12) switch
                {
                    0 => (random.Next(100, 300), Mebibyte / 2),
                    1 => (1, random.Next(10, 90) * Mebibyte),
                    _ => (random.Next(1, 4), random.Next(100, 100_000)),
                };
                Fill(first + random.Next(HashSlot.Count / owners), keys, bytes);
            }
        }
    }

    /// <summary>Leaves the largest slot of the last master half moved to the first, as an earlier resize could have.</summary>
    private void OpenSlot()
    {
        var (source, target) = (_cluster.Owners[^1], _cluster.Owners[0]);
        var (slot, keys) = source.Data.Slots.MaxBy(one => one.Value.Count);
        (source.Migrating[slot], target.Importing[slot]) = (target, source);
        foreach (var (key, bytes) in keys.Take(keys.Count / 2).ToList())
        {
            target.Data.Add(key, bytes);
            source.Data.Remove(slot, key);
        }
    }

    /// <summary>Injects a fault, and returns whether it breaks the current connection.</summary>
    private bool Inject(Random random, SimulatedNode.Dataset[] layout, CancellationTokenSource cancel, ref bool hasFailedOver)
    {
        var node = _cluster.Nodes[random.Next(_cluster.Nodes.Count)];
        var isSettled = _cluster.Nodes.TrueForAll(one => one.DownUntil is null && one.Used <= Limit);
        switch (random.Next(8))
        {
            case 0:
                return true;
            case 1:
                cancel.Cancel();
                break;
            case 2 when isSettled && !hasFailedOver && _cluster.Owners.Contains(node):
                _cluster.Crash(node, failsOver: hasFailedOver = true);
                break;
            case 3 when isSettled && node.Master is not null:
                _cluster.Crash(node, failsOver: false);
                break;
            case > 3:
                Grow(random, layout, node.Master ?? node);
                break;
        }

        return false;
    }

    /// <summary>Writes as much to a slot as there is room for, both now and in the layout before the resize.</summary>
    private void Grow(Random random, SimulatedNode.Dataset[] layout, SimulatedNode master)
    {
        int[] open = [.. master.Importing.Keys];
        var slot = open.Length > 0 && random.Next(2) == 0 ? open[^1] : Array.IndexOf(_cluster.Owners, master);
        if (slot >= 0)
        {
            var held = _keys.Where(key => layout[SimulatedNode.Dataset.GetSlot(key.Key)] == layout[slot]).Sum(key => key.Value);
            var room = Math.Min((Limit * 88 / 100) - held, Limit - Mebibyte - _cluster.Route($"{slot}:new").Used);
            Fill(slot, (int)(room / Mebibyte * 2), Mebibyte / 2);
        }
    }

    private void Fill(int slot, int keys, long bytes)
    {
        for (var index = 0; index < keys; index++)
        {
            var key = $"{slot}:{_keys.Count}";
            _cluster.Route(key).Data.Add(key, _keys[key] = bytes);
        }
    }

    /// <summary>Returns the shard of each slot. A shard is identified by its dataset, which stays the same after a failover.</summary>
    private SimulatedNode.Dataset[] GetLayout() => [.. _cluster.Owners.Select(owner => owner.Data)];

    private async Task AssertRefusedAsync(string expected)
    {
        var before = GetLayout();

        var failure = await Assert.ThrowsAsync<RedisAdministrationException>(() => _cluster.ReshardAsync(3, LastShard));

        Assert.True(failure.IsPermanent);
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.True(before.SequenceEqual(GetLayout()), failure.Message);
        AssertIntact();
    }

    private void AssertBalanced(int masters) => Assert.All(
        _cluster.Owners.CountBy(owner => owner),
        owner => Assert.InRange(owner.Value, HashSlot.Count / masters, (HashSlot.Count / masters) + 1));

    /// <summary>Asserts that every key is with the owner of its slot, that no slot is open, and that all settings are restored.</summary>
    private void AssertIntact()
    {
        _cluster.Nodes.ForEach(node => node.Evict());
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Importing.Keys.Concat(node.Migrating.Keys)));
        Assert.All(_cluster.Nodes, node => Assert.Equal(node.File, node.Settings));
        Assert.DoesNotContain(_cluster.Nodes, node => node.IsFull);
        Assert.DoesNotContain(_keys.Keys, key => !_cluster.Route(key).Data.In(SimulatedNode.Dataset.GetSlot(key)).ContainsKey(key));
    }
}
