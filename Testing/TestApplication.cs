using System.Diagnostics.CodeAnalysis;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Testing;

/// <summary>
/// Represents an Aspire application under test, including its Redis topologies and the services that use them. It runs without a dashboard,
/// and disposing it stops all of its resources.
/// </summary>
/// <remarks>
/// Unless the tests start an existing AppHost, the test project must reference
/// <c>&lt;Sdk Name="Aspire.AppHost.Sdk" Version="..." /&gt;</c>, which provides the Aspire orchestrator.
/// </remarks>
public sealed class TestApplication : IAsyncDisposable
{
    /// <summary>
    /// The startup timeout. A topology starts within ten seconds even on a busy machine, but container images may have to be pulled first.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The default timeout for a state change. A failover takes several seconds, as does starting and synchronizing a replica.
    /// </summary>
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The maximum shutdown time, which applies if the host's own timeout is longer. The orchestrator waits ten seconds before it kills
    /// an unresponsive process, and a busy machine needs extra time.
    /// </summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    private readonly RecentLogs _lines;
    private readonly Action<string>? _output;
    private readonly ServiceWatcher _services;
    private readonly CancellationTokenSource _watching = new();
    private IReadOnlyList<TestTopology> _topologies = [];
    private bool _isDisposed;

    private TestApplication(DistributedApplication application, RecentLogs lines, Action<string>? output)
    {
        Application = application;
        _lines = lines;
        _output = output;
        _services = new ServiceWatcher(Model, lines);
        _ = _services.WatchAsync(Notifications, _watching.Token);
    }

    /// <summary>Gets the underlying Aspire application, for operations that this class doesn't provide.</summary>
    public DistributedApplication Application { get; }

    /// <summary>Gets a diagnostic report with the state and recent log lines of every topology, node and service.</summary>
    /// <remarks>
    /// The report is included in this class's timeout and failure exceptions. It is also written to the output callback when the
    /// application is disposed.
    /// </remarks>
    public string Report => ApplicationReport.Write(Model, Notifications, _lines);

    internal ResourceNotificationService Notifications => Application.ResourceNotifications;

    private DistributedApplicationModel Model => Application.Services.GetRequiredService<DistributedApplicationModel>();

    /// <summary>Starts an application defined by the test, and waits until all resources are healthy and listening.</summary>
    /// <param name="add">A callback that adds topologies and services, as an AppHost does.</param>
    /// <param name="output">
    /// A callback that receives the <see cref="Report"/> on disposal, such as the <c>WriteLine</c> method of xUnit's
    /// <c>ITestOutputHelper</c>.
    /// </param>
    /// <exception cref="DistributedApplicationException">
    /// A resource failed to start, or a service exited unexpectedly. The message includes the <see cref="Report"/>.
    /// </exception>
    /// <exception cref="TimeoutException">
    /// A resource didn't become healthy within three minutes. The message includes the <see cref="Report"/>.
    /// </exception>
    [SuppressMessage(
        "ApiDesign",
        "RS0026:Do not add multiple overloads with optional parameters",
        Justification = "The overloads differ in their first, required parameter.")]
    public static Task<TestApplication> StartAsync(Action<IDistributedApplicationBuilder> add, Action<string>? output = null) =>
        StartAsync(CreateBuilder(add), output);

    /// <summary>Starts an existing AppHost, and waits until all resources are healthy and listening.</summary>
    /// <param name="builder">
    /// The builder returned by <c>DistributedApplicationTestingBuilder.CreateAsync&lt;Projects.AppHost&gt;()</c>.
    /// </param>
    /// <param name="output">A callback that receives the <see cref="Report"/> on disposal.</param>
    /// <inheritdoc cref="StartAsync(Action{IDistributedApplicationBuilder}, Action{string})" path="/exception"/>
    [SuppressMessage(
        "ApiDesign",
        "RS0026:Do not add multiple overloads with optional parameters",
        Justification = "The overloads differ in their first, required parameter.")]
    public static async Task<TestApplication> StartAsync(IDistributedApplicationTestingBuilder builder, Action<string>? output = null)
    {
        var application = await BuildAsync(builder, output).ConfigureAwait(false);
        try
        {
            await application.StartAsync().ConfigureAwait(false);
            return application;
        }
        catch (Exception failure)
        {
            try
            {
                await application.StopAsync().ConfigureAwait(false);
            }
            catch (TimeoutException exception)
            {
                throw new AggregateException(failure, exception);
            }

            throw;
        }
    }

    /// <summary>Creates a builder for an application defined by the test, without a dashboard.</summary>
    /// <remarks>
    /// Aspire locates the orchestrator by inspecting the assemblies on the call stack, so callers must not await before calling this
    /// method.
    /// </remarks>
    internal static IDistributedApplicationTestingBuilder CreateBuilder(Action<IDistributedApplicationBuilder> add)
    {
        ArgumentNullException.ThrowIfNull(add);
        var builder = DistributedApplicationTestingBuilder.Create();

        // Remove the default log providers so that resource logs don't flood the test console. The report includes the relevant lines.
        builder.Services.AddLogging(logging => logging.ClearProviders());
        add(builder);
        return builder;
    }

    /// <summary>Builds the application without starting it.</summary>
    internal static async Task<TestApplication> BuildAsync(IDistributedApplicationTestingBuilder builder, Action<string>? output = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        LoopbackBypassProxy.Install();
        var lines = new RecentLogs();
        builder.Services.AddLogging(logging => logging.AddProvider(lines).AddFilter<RecentLogs>(category: null, LogLevel.Information));
        DashboardTelemetry.DisableIfNoDashboard(builder);
        return new TestApplication(await builder.BuildAsync().ConfigureAwait(false), lines, output);
    }

    /// <summary>Returns the topology with the specified name, which can be used to inject faults and observe the results.</summary>
    /// <exception cref="ArgumentException">The application has no topology with that name.</exception>
    public TestTopology Topology(string name) => _topologies.FirstOrDefault(topology => topology.Name == name)
        ?? throw new ArgumentException(
            $"The application has no Redis topology '{name}'. "
            + $"Available topologies: {string.Join(", ", _topologies.Select(topology => topology.Name))}.",
            nameof(name));

    /// <summary>
    /// Creates an HTTP client for a service, with retries disabled. Aspire's test client retries failed requests, including POSTs, which
    /// can hide an outage or duplicate a write.
    /// </summary>
    /// <param name="resource">The resource name of the service.</param>
    /// <param name="endpoint">The endpoint name, or <see langword="null"/> to use the HTTPS or HTTP endpoint.</param>
    public HttpClient CreateHttpClient(string resource, string? endpoint = null) =>
        new() { BaseAddress = Application.GetEndpoint(resource, endpoint) };

    /// <summary>Writes the report to the output callback and stops all resources. Subsequent calls have no effect.</summary>
    /// <remarks>
    /// If the host's shutdown timeout (30 seconds by default) cancels the shutdown, this method doesn't throw. It writes a warning to the
    /// output callback, or to standard error if there is no callback.
    /// </remarks>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        try
        {
            _output?.Invoke(Report);
        }
        finally
        {
            await StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a condition is true, checking it whenever a resource changes.</summary>
    /// <exception cref="TimeoutException">The condition wasn't met in time. The message includes the <see cref="Report"/>.</exception>
    internal async Task WaitUntilAsync(
        string description, Func<bool> condition, TimeSpan? within = null, CancellationToken cancellationToken = default)
    {
        var time = within ?? ChangeTimeout;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(time);
        try
        {
            await foreach (var _ in Notifications.WatchAsync(timeout.Token).ConfigureAwait(false))
            {
                if (condition())
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // Fall through to throw a TimeoutException that includes the report.
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw new TimeoutException($"The condition was not met within {time.TotalSeconds} s: {description}\n{Report}");
    }

    /// <inheritdoc cref="ServiceWatcher.GuardAsync{T}"/>
    internal Task<T> GuardAsync<T>(Func<CancellationToken, Task<T>> operation, CancellationToken cancellationToken) =>
        _services.GuardAsync(operation, cancellationToken);

    /// <inheritdoc cref="ServiceWatcher.GuardAsync{T}"/>
    internal Task GuardAsync(Func<CancellationToken, Task> operation, CancellationToken cancellationToken) => _services.GuardAsync(
        async token =>
        {
            await operation(token).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    /// <summary>Determines whether a resource has a command with the specified name.</summary>
    internal static bool HasCommand(IResource resource, string command) =>
        resource.Annotations.OfType<ResourceCommandAnnotation>().Any(one => one.Name == command);

    /// <summary>Executes a resource command, as if it were invoked from the dashboard, and returns its message.</summary>
    /// <exception cref="InvalidOperationException">
    /// The command was rejected or failed. The message includes the <see cref="Report"/>.
    /// </exception>
    internal async Task<string?> ExecuteAsync(
        IResource resource, string command, TestNode? node = null, CancellationToken cancellationToken = default)
    {
        var commands = Application.ResourceCommands;
        var result = await (node is null
            ? commands.ExecuteCommandAsync(resource, command, cancellationToken)
            : commands.ExecuteCommandAsync(
                resource, command, new([new() { Name = "node", InputType = InputType.Text, Value = node.Name }]), cancellationToken))
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.Success
            ? result.Message
            : throw new InvalidOperationException($"The command {command} failed on {resource.Name}: {result.Message}\n{Report}");
    }

    internal CustomResourceSnapshot? GetState(IResource resource) =>
        Notifications.TryGetCurrentState(resource.Name, out var state) ? state.Snapshot : null;

    private async Task StartAsync()
    {
        using var timeout = new CancellationTokenSource(StartTimeout);
        try
        {
            await GuardAsync(StartResourcesAsync, timeout.Token).ConfigureAwait(false);
            _topologies = await Task.WhenAll(Model.Resources.OfType<RedisTopologyResource>().Select(async topology =>
                new TestTopology(
                    this, topology, (await topology.ConnectionStringExpression.GetValueAsync(timeout.Token).ConfigureAwait(false))!)))
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (timeout.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"The application did not become healthy within {StartTimeout.TotalMinutes} minutes.\n{Report}", exception);
        }
        catch (DistributedApplicationException failure)
        {
            throw new DistributedApplicationException($"{failure.Message}\n{Report}", failure);
        }
        finally
        {
            // Cancel any readiness checks that are still running.
            await timeout.CancelAsync().ConfigureAwait(false);
        }

        async Task StartResourcesAsync(CancellationToken cancellationToken)
        {
            await Application.StartAsync(cancellationToken).ConfigureAwait(false);
            await foreach (var ready in Task.WhenEach(ResourceReadiness.WaitForAll(Model, Notifications, timeout.Token))
                .WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                await ready.ConfigureAwait(false);
            }
        }
    }

    private async Task StopAsync()
    {
        await _watching.CancelAsync().ConfigureAwait(false);
        _watching.Dispose();
        using var timeout = new CancellationTokenSource(StopTimeout);
        try
        {
            await Application.StopAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (timeout.IsCancellationRequested && IsCancellation(exception))
        {
            throw new TimeoutException($"The application did not stop within {StopTimeout.TotalSeconds} s.\n{Report}", exception);
        }
        catch (Exception exception) when (IsCancellation(exception))
        {
            // If the orchestrator doesn't respond, Aspire waits for the host's timeout. The remaining services then get a canceled token.
            var write = _output ?? Console.Error.WriteLine;
            write($"The shutdown timed out or was canceled, so some resources might still be running.\n{exception}");
        }
        finally
        {
            await Application.DisposeAsync().ConfigureAwait(false);
        }

        static bool IsCancellation(Exception exception) =>
            exception is OperationCanceledException || (exception is AggregateException all && all.InnerExceptions.All(IsCancellation));
    }
}
