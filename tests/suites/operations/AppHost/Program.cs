// Runs or publishes one topology named "cache". The Topology setting selects its type, and the Cache section configures it.
using Microsoft.Extensions.Configuration;
using OperationsAppHost;

var builder = DistributedApplication.CreateBuilder(
    new DistributedApplicationOptions { Args = args, DisableDashboard = true, AllowUnsecuredTransport = true });
var settings = builder.Configuration;
var replicas = settings.GetValue<int>("Replicas");
var cache = builder.AddRedis("cache");
_ = settings["Topology"] switch
{
    "master-replica" => cache.WithReplication(Configure, replicas),
    "sentinel" => cache.WithSentinel(Configure, replicas),
    "cluster" => cache.WithCluster(Configure, settings.GetValue<int>("Shards"), replicas),
    _ => cache.WithRaft(Configure, replicas + 1),
};

var app = builder.Build();
if (builder.ExecutionContext.IsRunMode)
{
    _ = new CommandServer(app).ListenAsync(settings.GetValue<int>("CommandPort"));
}

await app.RunAsync();

void Configure<T>(IResourceBuilder<T> topology)
    where T : RedisTopologyResource => topology.WithConfiguration(settings.GetSection("Cache"));
