using System.Diagnostics.CodeAnalysis;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Testing;

/// <summary>
/// An application that runs for a test: Redis topologies, and the programs that use them. It has no dashboard, and everything of it ends
/// when this is disposed.
/// </summary>
/// <remarks>
/// The test's project needs <c>&lt;Sdk Name="Aspire.AppHost.Sdk" Version="..." /&gt;</c>, which brings Aspire's orchestrator.
/// </remarks>
public sealed class TestApplication : IAsyncDisposable
{
    /// <summary>A topology forms within ten seconds on a busy machine. The rest is for images that have to be pulled.</summary>
    private static readonly TimeSpan StartPatience = TimeSpan.FromMinutes(3);

    /// <summary>A failover takes some seconds, and so does a server that starts and copies its master.</summary>
    private static readonly TimeSpan ChangePatience = TimeSpan.FromMinutes(1);

    /// <summary>The orchestrator kills a program that ignores its signal for ten seconds; a busy machine needs some more.</summary>
    private static readonly TimeSpan StopPatience = TimeSpan.FromMinutes(1);

    private readonly RecentLines _lines;
    private readonly Action<string>? _output;
    private IReadOnlyList<TestTopology> _topologies = [];
    private bool _isDisposed;

    private TestApplication(DistributedApplication application, RecentLines lines, Action<string>? output)
    {
        Application = application;
        _lines = lines;
        _output = output;
    }

    /// <summary>Aspire's own view of the application, for all that this class has no method for.</summary>
    public DistributedApplication Application { get; }

    /// <summary>
    /// The state of every topology, node and program, and what each said last. The exceptions of this package have it in their text; a test
    /// that fails for another reason finds it in the output that was given at the start.
    /// </summary>
    public string Report => ApplicationReport.Write(Model, Notifications, _lines);

    internal ResourceNotificationService Notifications => Application.ResourceNotifications;

    private DistributedApplicationModel Model => Application.Services.GetRequiredService<DistributedApplicationModel>();

    /// <summary>Starts an application that the test describes, and returns when all of it is healthy and listens.</summary>
    /// <param name="add">Adds topologies and programs, as an AppHost does.</param>
    /// <param name="output">
    /// Takes the <see cref="Report"/> at the end, such as <c>output.WriteLine</c> of xunit's <c>ITestOutputHelper</c>, which shows it when
    /// the test fails.
    /// </param>
    /// <exception cref="DistributedApplicationException">A resource did not start; the message has the <see cref="Report"/>.</exception>
    /// <exception cref="TimeoutException">
    /// A resource is not healthy within three minutes; the message has the <see cref="Report"/>.
    /// </exception>
    [SuppressMessage(
        "ApiDesign",
        "RS0026:Do not add multiple overloads with optional parameters",
        Justification = "The first parameter tells them apart.")]
    public static Task<TestApplication> StartAsync(Action<IDistributedApplicationBuilder> add, Action<string>? output = null) =>
        StartAsync(Describe(add), output);

    /// <summary>Starts an AppHost that there is already, and returns when all of it is healthy and listens.</summary>
    /// <param name="builder">
    /// The builder that <c>DistributedApplicationTestingBuilder.CreateAsync&lt;Projects.AppHost&gt;()</c> returns.
    /// </param>
    /// <param name="output">Takes the <see cref="Report"/> at the end.</param>
    /// <inheritdoc cref="StartAsync(Action{IDistributedApplicationBuilder}, Action{string})" path="/exception"/>
    [SuppressMessage(
        "ApiDesign",
        "RS0026:Do not add multiple overloads with optional parameters",
        Justification = "The first parameter tells them apart.")]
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
            catch (TimeoutException late)
            {
                throw new AggregateException(failure, late);
            }

            throw;
        }
    }

    /// <summary>The application that a test describes, without a dashboard.</summary>
    /// <remarks>Aspire finds the orchestrator by the assemblies of its callers, so nothing may be awaited on the way here.</remarks>
    internal static IDistributedApplicationTestingBuilder Describe(Action<IDistributedApplicationBuilder> add)
    {
        ArgumentNullException.ThrowIfNull(add);
        var builder = DistributedApplicationTestingBuilder.Create();

        // The report has the relevant logs. Without this the console of the test's process gets all of them.
        builder.Services.AddLogging(logging => logging.ClearProviders());
        add(builder);
        return builder;
    }

    /// <summary>An application that is not started yet.</summary>
    internal static async Task<TestApplication> BuildAsync(IDistributedApplicationTestingBuilder builder, Action<string>? output = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        LoopbackBypassProxy.Install();
        var lines = new RecentLines();
        builder.Services.AddLogging(logging => logging.AddProvider(lines).AddFilter<RecentLines>(category: null, LogLevel.Information));
        AbsentDashboard.KeepProgramsFromLookingForIt(builder);
        return new TestApplication(await builder.BuildAsync().ConfigureAwait(false), lines, output);
    }

    /// <summary>A topology of the application, to be broken and watched.</summary>
    /// <exception cref="ArgumentException">There is none of that name.</exception>
    public TestTopology Topology(string name) => _topologies.FirstOrDefault(topology => topology.Name == name)
        ?? throw new ArgumentException(
            $"The application has no Redis topology '{name}'. It has: {string.Join(", ", _topologies.Select(topology => topology.Name))}.",
            nameof(name));

    /// <summary>
    /// A client of a program that sends each request once. Aspire's own client for tests sends again what failed, POSTs too: that hides an
    /// outage, and can order twice.
    /// </summary>
    /// <param name="resource">The program's name.</param>
    /// <param name="endpoint">The name of its endpoint; null for the one of HTTPS or HTTP.</param>
    public HttpClient CreateHttpClient(string resource, string? endpoint = null) =>
        new() { BaseAddress = Application.GetEndpoint(resource, endpoint) };

    /// <summary>Hands out the report, and ends everything that was started. A second call does nothing.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        _output?.Invoke(Report);
        await StopAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for a condition, which is checked whenever a resource changes.</summary>
    /// <exception cref="TimeoutException">The condition did not hold in time; the message has the <see cref="Report"/>.</exception>
    internal async Task WaitUntilAsync(string what, Func<bool> isSo, TimeSpan? within = null)
    {
        var time = within ?? ChangePatience;
        using var patience = new CancellationTokenSource(time);
        try
        {
            await foreach (var _ in Notifications.WatchAsync(patience.Token).ConfigureAwait(false))
            {
                if (isSo())
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            // The report has the actual state.
        }

        throw new TimeoutException($"It did not come to this within {time.TotalSeconds} s: {what}\n{Report}");
    }

    /// <summary>Whether a resource has a command of that name.</summary>
    internal static bool HasCommand(IResource resource, string command) =>
        resource.Annotations.OfType<ResourceCommandAnnotation>().Any(one => one.Name == command);

    /// <summary>Runs a command of a resource, as the dashboard does.</summary>
    /// <exception cref="InvalidOperationException">The command was refused or failed; the message has the <see cref="Report"/>.</exception>
    internal async Task ExecuteAsync(IResource resource, string command)
    {
        var result = await Application.ResourceCommands.ExecuteCommandAsync(resource, command).ConfigureAwait(false);
        if (!result.Success)
        {
            throw new InvalidOperationException($"The command {command} failed on {resource.Name}: {result.Message}\n{Report}");
        }
    }

    internal CustomResourceSnapshot? StateOf(IResource resource) =>
        Notifications.TryGetCurrentState(resource.Name, out var state) ? state.Snapshot : null;

    private async Task StartAsync()
    {
        using var patience = new CancellationTokenSource(StartPatience);
        try
        {
            await Application.StartAsync(patience.Token).ConfigureAwait(false);
            await foreach (var ready in Task.WhenEach(ProgramReadiness.WaitForAll(Model, Notifications, patience.Token))
                .ConfigureAwait(false))
            {
                await ready.ConfigureAwait(false);
            }

            _topologies = await Task.WhenAll(Model.Resources.OfType<RedisTopologyResource>().Select(async topology =>
                new TestTopology(
                    this, topology, (await topology.ConnectionStringExpression.GetValueAsync(patience.Token).ConfigureAwait(false))!)))
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (patience.IsCancellationRequested)
        {
            throw new TimeoutException($"The application was not healthy within {StartPatience.TotalMinutes} minutes.\n{Report}", late);
        }
        catch (DistributedApplicationException failure)
        {
            throw new DistributedApplicationException($"{failure.Message}\n{Report}", failure);
        }
        finally
        {
            // The remaining waits have no caller any more.
            await patience.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task StopAsync()
    {
        using var patience = new CancellationTokenSource(StopPatience);
        try
        {
            await Application.StopAsync(patience.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (patience.IsCancellationRequested)
        {
            throw new TimeoutException($"The application did not end within {StopPatience.TotalMinutes} minutes.\n{Report}", late);
        }
        finally
        {
            await Application.DisposeAsync().ConfigureAwait(false);
        }
    }
}
