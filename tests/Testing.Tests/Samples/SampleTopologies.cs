using System.Globalization;
using RedisTopologies.Testing;

namespace Testing.Tests.Samples;

/// <summary>A fixture that shares two topologies among the samples in <c>docs/guides/find-lost-writes.md</c>.</summary>
[CollectionDefinition(nameof(SampleTopologies))]
public sealed class SampleTopologies : IAsyncLifetime, ICollectionFixture<SampleTopologies>
{
    private const string RunsVariable = "SAMPLE_RUNS";

    private TestApplication? _application;

    /// <summary>Gets one test case for each run of a sample. There is one run unless <c>SAMPLE_RUNS</c> specifies more.</summary>
    public static TheoryData<int> Runs =>
        int.TryParse(Environment.GetEnvironmentVariable(RunsVariable) ?? "1", CultureInfo.InvariantCulture, out var runs) && runs > 0
            ? [.. Enumerable.Range(1, runs)]
            : throw new InvalidOperationException($"{RunsVariable} must be a positive whole number.");

    /// <summary>Gets a master with one replica.</summary>
    public TestTopology Cache => _application!.Topology("cache");

    /// <summary>Gets a Raft group that takes about two to four seconds to replace a partitioned leader.</summary>
    public TestTopology Raft => _application!.Topology("raft");

    public async Task InitializeAsync() => _application = await TestApplication.StartAsync(app =>
    {
        app.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process).WithFaultInjection();
        app.AddRedisRaft("raft").WithRedisConfiguration("raft.election-timeout", "2000").WithFaultInjection();
    });

    public async Task DisposeAsync() => await _application!.DisposeAsync();
}
