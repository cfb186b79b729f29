var builder = DistributedApplication.CreateBuilder(args);

// One call turns Aspire's single Redis server into a topology. To use it only for local runs, call a RunAs method instead.
IEnumerable<IResourceBuilder<RedisResource>> topologies =
[
    builder.AddRedis("master-replica").WithReplication(),
    builder.AddRedis("sentinel").WithSentinel(),
    builder.AddRedis("cluster").WithCluster(cluster => cluster.WithSpareNodes(2)),
    builder.AddRedis("raft").WithRaft(spareNodes: 2),
];

var api = builder.AddProject<Projects.ApiService>("api", launchProfileName: null)
    .WithHttpEndpoint()
    .WithExternalHttpEndpoints()
    .WithHttpHealthCheck("/health");

// Sample only: enables fault injection and applies the settings in docs/reference/application.md.
// Topologies:Enabled removes declarations, and a node count such as Topologies:raft:Nodes replaces one.
topologies = SampleSettings.Apply(topologies, api);

foreach (var redis in topologies)
{
    api.WithReference(redis).WaitFor(redis);
}

// One app on a single server, with and without the fix. A drill starts both and compares them. They aren't published.
if (SampleSettings.IsCacheEnabled(builder))
{
    var cache = builder.AddRedis("cache").WithFaultInjection().WithSampleDefaults().WithDrill(SampleDrills.BrowseStores);
    var store = AddStore("store").WithReference(cache);
    var resilient = AddStore("store-resilient").WithReference(cache).WithEnvironment("Resilience", "true");
    cache.WithDrillComparison(store, resilient, "builder.AddRedisResilience();");
}

// Sample only: prints the status in the terminal. In your own AppHost, call builder.Build().Run() instead.
return await SampleHost.RunAsync(builder);

IResourceBuilder<ProjectResource> AddStore(string name) =>
    builder.AddProject<Projects.Storefront>(name).WithHttpEndpoint().WithExplicitStart().WithShortExportTimeout();
