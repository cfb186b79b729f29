using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Testing;
using KitApplication = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests;

/// <summary>
/// Wraps the test kit's application with helpers for the hosting tests. The helpers access resources, states, properties and commands by
/// name, and also work while the application is starting.
/// </summary>
internal sealed class TestApplication : IAsyncDisposable
{
    public const string Password = "kept-between-runs";

    /// <summary>
    /// The time limit for the application's startup and all later waits. A topology starts in a few seconds on an idle machine, but
    /// tests run in parallel, and some of them resize a topology several times.
    /// </summary>
    private static readonly TimeSpan TestTimeout = TimeSpan.FromMinutes(5);

    private readonly KitApplication _kit;
    private readonly DistributedApplication _application;
    private readonly CancellationTokenSource _timeout = new(TestTimeout);
    private readonly Task _starting;

    private TestApplication(KitApplication kit)
    {
        _kit = kit;
        _application = kit.Application;
        _starting = _application.StartAsync(_timeout.Token);
    }

    public ResourceNotificationService Notifications => _application.ResourceNotifications;

    public IServiceProvider Services => _application.Services;

    public string Report => $"{_kit.Report}";

    public CancellationToken Deadline => _timeout.Token;

    /// <summary>Starts an application without waiting for startup to complete.</summary>
    public static async Task<TestApplication> BeginAsync(Action<IDistributedApplicationBuilder> configure) =>
        new(await KitApplication.BuildAsync(KitApplication.CreateBuilder(builder =>
        {
            builder.Configuration["Workloads:Defaults:RuntimeImage"] = ContainerEngine.RuntimeImage;
            configure(builder);
            ReserveTargetPorts(builder);
        })));

    /// <summary>Starts an application with one topology and waits until the topology is healthy.</summary>
    public static async Task<TestApplication> StartAsync<T>(
        Func<IDistributedApplicationBuilder, IResourceBuilder<T>> add, RedisRuntime runtime = RedisRuntime.Process)
        where T : RedisTopologyResource
    {
        var name = string.Empty;
        var application = await BeginAsync(builder => name = add(builder).WithRuntime(runtime).Resource.Name);
        try
        {
            await application.WaitUntilHealthyAsync(name);
            return application;
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates an application builder for tests that don't start the orchestrator.</summary>
    public static IDistributedApplicationBuilder NewBuilder(params string[] arguments) => DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions
        {
            Args = arguments,
            AssemblyName = typeof(TestApplication).Assembly.GetName().Name,
            DisableDashboard = true,
            AllowUnsecuredTransport = true,
        });

    public T Resource<T>(string name)
        where T : IResource =>
            _application.Services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<T>().Single(one => one.Name == name);

    public Task WaitUntilHealthyAsync(string name)
    {
        var healthy = Notifications.WaitForResourceHealthyAsync(name, WaitBehavior.StopOnResourceUnavailable, Deadline);
        return WaitWithReportAsync($"{name} to be healthy", Task.WhenAny(
            healthy, _starting.ContinueWith(starting => starting.IsFaulted ? starting : healthy, TaskScheduler.Default).Unwrap()).Unwrap());
    }

    /// <summary>Waits until a resource property matches a predicate, and returns the property's value.</summary>
    public async Task<string> WaitForPropertyAsync(string resource, string property, Func<string?, bool> predicate)
    {
        var snapshot = await WaitForAsync(
            resource, snapshot => predicate(GetProperty(snapshot, property)), $"the expected value of {property}");
        return GetProperty(snapshot, property)!;
    }

    public Task<CustomResourceSnapshot> WaitForStateAsync(string resource, string state) =>
        WaitForAsync(resource, snapshot => snapshot.State?.Text == state);

    /// <summary>Waits until a resource's snapshot matches a predicate, and returns that snapshot.</summary>
    public async Task<CustomResourceSnapshot> WaitForAsync(
        string resource,
        Func<CustomResourceSnapshot, bool> predicate,
        [CallerArgumentExpression(nameof(predicate))] string description = "")
    {
        var wait = Notifications.WaitForResourceAsync(resource, update => predicate(update.Snapshot), Deadline);
        await WaitWithReportAsync($"{resource}: {description}", wait);
        return (await wait).Snapshot;
    }

    public Task WaitForRoleAsync(string node, string role) => WaitForPropertyAsync(node, NodeStatus.RoleProperty, value => value == role);

    public Task<string?> PropertyAsync(string resource, string property) =>
        SnapshotAsync(resource, snapshot => GetProperty(snapshot, property));

    public Task<string?> StateAsync(string resource) => SnapshotAsync(resource, snapshot => snapshot.State?.Text);

    /// <summary>Returns the ID of a node's first process, which is its agent if it has one.</summary>
    public async Task<int> ProcessIdAsync(string node) =>
        int.Parse(ResourceIds.Get(await WaitForAsync(node, now => ResourceIds.Get(now) is not null))!, provider: null);

    /// <summary>Returns the connection string that an app would receive if it started now.</summary>
    public Task<string?> ConnectionStringAsync(string topology) =>
        Resource<RedisTopologyResource>(topology).ConnectionStringExpression.GetValueAsync(Deadline).AsTask();

    /// <summary>Connects RedisLib to a topology through its connection string.</summary>
    public async Task<IRedisConnection> ConnectAsync(string topology) => RedisConnection.Create(
        RedisConnectionString.Parse(Resource<RedisTopologyResource>(topology).Mode, (await ConnectionStringAsync(topology))!) with
        {
            OperationTimeout = TimeSpan.FromMinutes(1),
            Tls = Resource<RedisTopologyResource>(topology).Tls,
        });

    /// <summary>Executes a dashboard command on a resource. Fails the test if the command fails.</summary>
    public async Task<ExecuteCommandResult> ExecuteAsync(string resource, string command)
    {
        var result = await _application.ResourceCommands.ExecuteCommandAsync(Resource<IResource>(resource), command, Deadline);
        Assert.True(result.Success, $"{command} on {resource}: {result.Message}");
        return result;
    }

    public Task<ExecuteCommandResult> TryExecuteAsync(string resource, string command) =>
        _application.ResourceCommands.ExecuteCommandAsync(Resource<IResource>(resource), command, Deadline);

    /// <summary>Runs a Redis command on one node.</summary>
    public Task<RespValue> RunAsync(string node, string command, params RedisArgument[] arguments) =>
        TestNode.AskAsync(Resource<IRedisNodeResource>(node), RedisCommand.Create(command, arguments), Deadline);

    public async ValueTask DisposeAsync()
    {
        await _timeout.CancelAsync();
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _kit.DisposeAsync();
        _timeout.Dispose();
    }

    /// <summary>
    /// Awaits a task. If the task fails, adds the state of every resource to the exception so that the failure can be diagnosed from the
    /// test log.
    /// </summary>
    private async Task WaitWithReportAsync(string description, Task wait)
    {
        try
        {
            await wait;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"Failed while waiting for {description}: {failure.Message}\n{_kit.Report}", failure);
        }
    }

    private async Task<string?> SnapshotAsync(string resource, Func<CustomResourceSnapshot, string?> read) =>
        read((await Notifications.WaitForResourceAsync(resource, _ => true, Deadline)).Snapshot);

    private static string? GetProperty(CustomResourceSnapshot snapshot, string property) =>
        snapshot.Properties.FirstOrDefault(one => one.Name == property)?.Value as string;

    /// <summary>Gives projects reserved ports. A parallel test can take a port that the orchestrator chose while the app waits.</summary>
    public static void ReserveTargetPorts(IDistributedApplicationBuilder builder)
    {
        foreach (var endpoint in builder.Resources.OfType<ProjectResource>().Where(project => project.GetReplicaCount() == 1)
            .SelectMany(project => project.Annotations.OfType<EndpointAnnotation>())
            .Where(endpoint => endpoint is { IsProxied: true, Port: null, TargetPort: null }))
        {
            endpoint.TargetPort = TestServers.FreePorts.Next();
        }
    }
}
