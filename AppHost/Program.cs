using AppHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

DeferredRecompilation.Apply();
ProxyExemption.Apply();
try
{
    var builder = DistributedApplication.CreateBuilder(args);
    var topologies = new TopologyList(builder, "master-replica", "sentinel", "cluster", "raft");

    // One call turns Aspire's AddRedis into a topology. --Topologies:Enabled=sentinel,raft starts only those two.
    topologies.Add("master-replica", name => builder.AddRedis(name).WithReplication(topologies.Configure));
    topologies.Add("sentinel", name => builder.AddRedis(name).WithSentinel(topologies.Configure));
    topologies.Add("cluster", name => builder.AddRedis(name).WithCluster(topologies.Configure));
    topologies.Add("raft", name => builder.AddRedis(name).WithRaft(topologies.Configure, spareNodes: 2));
    if (Settings.RunsRaftNode(builder, unlessSet: topologies.HasStartProblem("sentinel")))
    {
        topologies.Add(builder.AddRaftNodeServer(TopologyList.SingleServer));
    }

    // Without a proxy, whose share of each request would be measured as the API's.
    builder.AddProject<Projects.ApiService>("api", launchProfileName: null)
        .WithHttpEndpoint(port: Settings.ApiPort(builder), isProxied: false)
        .WithExternalHttpEndpoints()
        .WithHttpHealthCheck("/health")
        // Milliseconds. The dashboard is on this machine, and one that is gone must not hold up the end of the API for ten seconds.
        .WithEnvironment("OTEL_EXPORTER_OTLP_TIMEOUT", "1000")
        .WithRedisSettings(topologies.DefaultMode)
        .WithTopologies(topologies);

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
