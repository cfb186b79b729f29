using RedisTopologies.Testing;

namespace Explorer.Tests;

/// <summary>Explores the planted bugs. ExplorerLibraries.Tests also runs these tests, with StackExchange.Redis 3.</summary>
public sealed class PlantedTests
{
    [Theory]
    [InlineData("get-set", "A.B.B.A", 18, "SET n 1")]
    [InlineData("incr-expire", "A-drop-reply.B", 18, "'hits' was left without an expiration")]
    [InlineData("retried-incr", "A-drop-reply.A", 7, "charged at most once")]
    [InlineData("lock-del", "A.B-expiration.A", 31, "expiration of lock")]
    [InlineData("lpop", "A-drop-reply", 11, "A threw RedisConnectionException")]
    [InlineData("cache-aside", "A.A.B.B.A", 68, "(access database)")]
    public async Task A_bug_is_found_and_replayed_and_its_fix_passes(string name, string token, int runs, string text)
    {
        var found = await Assert.ThrowsAsync<ExplorationException>(() => Planted.ExploreAsync(name, isFixed: false));
        var replayed = await Assert.ThrowsAsync<ExplorationException>(
            () => RedisExplorer.ExploreAsync(run => Planted.Scenarios[name](run, false), new() { Replay = found.Result.Token }));
        var passed = await Planted.ExploreAsync(name, isFixed: true);

        Assert.Equal((ExplorationOutcome.Failed, token), (found.Result.Outcome, found.Result.Token));
        Assert.All(
            [text, "Planted.cs:", $"Replay = \"{token}\""], term => Assert.True(found.Message.Contains(term), found.Message));
        Assert.Equal((ExplorationOutcome.Failed, token, 1), (replayed.Result.Outcome, replayed.Result.Token, replayed.Result.Runs));
        Assert.Equal((true, runs), (passed.IsComplete, passed.Runs));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task A_hundred_searches_that_run_alongside_others_have_identical_results() => Task.WhenAll(
        Planted.Scenarios.Keys.Select(async name =>
        {
            HashSet<(int, string?, int)> results = [];
            for (var i = 0; i < 100; i++)
            {
                var found = (await Assert.ThrowsAsync<ExplorationException>(() => Planted.ExploreAsync(name, isFixed: false))).Result;
                results.Add((found.Runs, found.Token, (await Planted.ExploreAsync(name, isFixed: true)).Runs));
            }

            Assert.Single(results);
        }));
}
