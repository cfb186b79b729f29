var builder = DistributedApplication.CreateBuilder(args);

var cache = builder.AddRedis("cache");
if (builder.Configuration["DataVolume"] is { } volume)
{
    cache.WithDataVolume(volume);
}

builder.AddProject<Projects.Api>("api").WithReference(cache).WaitFor(cache);

await builder.Build().RunAsync();
