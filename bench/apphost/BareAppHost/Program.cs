using AppHost.Terminal;
using Microsoft.Extensions.DependencyInjection;

// The baseline for the AppHost startup benchmark. It starts the same number of processes, all idle, plus a minimal web project.
const int Programs = 18;

DeferredRecompilation.Apply();
var builder = DistributedApplication.CreateBuilder(args);
for (var number = 1; number <= Programs; number++)
{
    builder.AddExecutable($"idle-{number}", "sleep", ".", "600");
}

builder.AddProject<Projects.BareEndpoint>("web", launchProfileName: null).WithHttpEndpoint(isProxied: false).WithHttpHealthCheck("/bare");

await using var application = builder.Build();
var run = application.RunAsync();
await application.Services.GetRequiredService<ResourceNotificationService>().WaitForResourceHealthyAsync("web");
Console.WriteLine("Ready");
await run;
