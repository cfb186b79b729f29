using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>Tests how disposal reports a shutdown that times out or fails.</summary>
public sealed class StopTests
{
    private readonly List<string> _output = [];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_shutdown_timeout_is_a_warning(int services)
    {
        var application = await StartAsync([.. Enumerable.Repeat(HangAsync, services)]);

        await application.DisposeAsync();

        Assert.Matches("shutdown timed out(?s:.*)TaskCanceledException", _output[^1]);
    }

    [Fact]
    public async Task A_shutdown_timeout_does_not_hide_another_error()
    {
        var error = new InvalidOperationException();
        var application = await StartAsync(HangAsync, _ => throw error);

        var thrown = await Assert.ThrowsAsync<AggregateException>(() => application.DisposeAsync().AsTask());

        Assert.Contains(error, thrown.InnerExceptions);
    }

    [Fact]
    public async Task The_application_stops_even_if_the_output_callback_throws()
    {
        var application = await TestApplication.StartAsync(_ => { }, _ => throw new InvalidOperationException());
        var stopped = application.Application.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped;

        await Assert.ThrowsAsync<InvalidOperationException>(() => application.DisposeAsync().AsTask());

        Assert.True(stopped.IsCancellationRequested);
    }

    private static Task HangAsync(CancellationToken cancellationToken) => new TaskCompletionSource().Task.WaitAsync(cancellationToken);

    private Task<TestApplication> StartAsync(params Func<CancellationToken, Task>[] stops) => TestApplication.StartAsync(
        app =>
        {
            app.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(1));

            // Services stop in reverse order, so these stop after the orchestrator.
            Array.ForEach(stops, stop => app.Services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(new Service(stop))));
        },
        _output.Add);

    private sealed class Service(Func<CancellationToken, Task> stop) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => stop(cancellationToken);
    }
}
