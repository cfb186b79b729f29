using Aspire.Hosting.Publishing;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing.Deployment;

#pragma warning disable ASPIREPIPELINES003

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>The base class for tests that run <c>aspire deploy</c> and <c>aspire destroy</c> against fake tools.</summary>
public abstract class DeploymentTest : IDisposable
{
    protected const string Compose = "--Deployment:Target=compose";
    protected const string Kubernetes = "--Deployment:Target=kubernetes";

    private protected PipelineRun Run { get; } = new();

    private protected FakeTools Tools { get; } = new();

    /// <summary>Gets or sets the callback that adds the application's resources.</summary>
    protected Action<IDistributedApplicationBuilder> Application { get; set; } =
        builder => builder.AddContainer("app", "app").WithReference(builder.AddRedisReplication("cache", replicas: 1));

    public void Dispose()
    {
        Run.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static void AddProject(IDistributedApplicationBuilder builder, string name) =>
        builder.AddProject(name, "../../ApiService/ApiService.csproj", launchProfileName: null);

    protected static void AssertContains(string expected, string text) => Assert.Contains(expected, text, StringComparison.Ordinal);

    /// <summary>Runs <c>aspire deploy</c> and returns its errors.</summary>
    protected Task<string> DeployAsync(params string[] settings) => RunAsync("deploy", settings);

    protected Task<string> RunAsync(string? step, params string[] settings)
    {
        Tools.ClearCommands();
        return Run.RunAsync(
            step,
            builder =>
            {
                builder.Services.AddSingleton<ProcessRunner>(Tools).AddSingleton<IResourceContainerImageManager>(Tools)
                    .AddKeyedSingleton<TimeProvider>(typeof(DeploymentContext), new SkippingTime());
                Application(builder);
            },
            settings);
    }

    /// <summary>A clock that skips ahead to the end of each delay.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ticks += dueTime.Ticks;
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
