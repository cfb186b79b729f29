// An AppHost for the tests of --drill. Its settings add resources that get in the way.
using Microsoft.Extensions.Configuration;

var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });

var cache = builder.AddRedis("cache").WithFaultInjection();
cache.AsTopology().WithRuntime(builder.Configuration.GetValue("Runtime", RedisRuntime.Process));
if (builder.Configuration["Volume"] is { } volume)
{
    cache.WithDataVolume(volume);
}

if (builder.Configuration["PersistentDirectory"] is { } directory)
{
    cache.WithLifetime(ContainerLifetime.Persistent).AsTopology().WithDataDirectory(directory);
}

cache.WithDrill(drill => drill.AnswerFile = builder.Configuration["AnswerFile"]);
builder.AddProject<Projects.Orders>("api").WithHttpEndpoint().WithReference(cache).WaitFor(cache);
builder.AddExecutable("manual", "false", ".").WithReference(cache).WithExplicitStart();
builder.AddExecutable("unrelated", "false", ".");

if (builder.Configuration["Worker"] is { } script)
{
    builder.AddExecutable("worker", "sh", ".", "-c", script).WithEndpoint(name: "tcp").WithReference(cache).WaitFor(cache);
}

await builder.Build().RunAsync();

// The drill's exit code must override this one.
return 0;
