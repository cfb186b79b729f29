using AppHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

DeferredRecompilation.Apply();
try
{
    var builder = DistributedApplication.CreateBuilder(args);
    var topologies = builder.Configuration.GetSection("Topologies");
    Settings.RefuseUnknownTopologies(topologies, "master-replica", "sentinel", "cluster", "raft", "raft-node");

    var masterReplica = builder.AddRedisReplication("master-replica").WithConfiguration(topologies.GetSection("master-replica"));
    var sentinel = builder.AddRedisSentinel("sentinel").WithConfiguration(topologies.GetSection("sentinel"));
    var cluster = builder.AddRedisCluster("cluster").WithConfiguration(topologies.GetSection("cluster"));
    var raft = builder.AddRedisRaft("raft", spareNodes: 2).WithConfiguration(topologies.GetSection("raft"));

    var raftNode = Settings.RunsRaftNode(builder, unlessSet: !sentinel.CanStart())
        ? builder.AddRaftNodeServer("raft-node").WithConfiguration(topologies.GetSection("raft-node"))
        : null;

    // Without a proxy, whose share of each request would be measured as the API's.
    var api = builder.AddProject<Projects.ApiService>("api", launchProfileName: null)
        .WithHttpEndpoint(port: Settings.ApiPort(builder), isProxied: false)
        .WithExternalHttpEndpoints()
        .WithHttpHealthCheck("/health")
        // Milliseconds. The dashboard is on this machine, and one that is gone must not hold up the end of the API for ten seconds.
        .WithEnvironment("OTEL_EXPORTER_OTLP_TIMEOUT", "1000")
        .WithRedisSettings(defaultMode: sentinel.CanStart() ? "Sentinel" : masterReplica.CanStart() ? "MasterReplica" : "Raft")
        .WithTopology(masterReplica)
        .WithTopology(sentinel)
        .WithTopology(cluster)
        .WithTopology(raft);

    if (raftNode is not null)
    {
        api.WithTopology(raftNode);
    }

    builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Settings.ShutdownTimeout);
    builder.Services.AddHostedService<Announcements>();

    // A start that the user interrupts needs no explanation.
    IHostApplicationLifetime? lifetime = null;
    builder.Services.AddLogging(logging => logging.AddFilter(
        "Microsoft.Extensions.Hosting.Internal.Host",
        level => level >= LogLevel.Information && lifetime?.ApplicationStopping.IsCancellationRequested != true));
    await using var application = builder.Build();
    using var hangUp = HangUp.Ends(application);
    lifetime = application.Services.GetRequiredService<IHostApplicationLifetime>();
    try
    {
        await application.RunAsync();
    }
    catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
    {
        // It was ended before all had started.
    }

    Terminal.Say("Ended");
    return 0;
}
catch (Exception problem) when (StartupProblem.Describe(problem) is { } text)
{
    Terminal.Complain(text);
    return 1;
}
