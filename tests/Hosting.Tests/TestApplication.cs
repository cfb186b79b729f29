using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Testing;
using KitApplication = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests;

/// <summary>
/// An application of the test kit, with what tests of the hosting package ask beside that: for resources, states, properties and commands
/// by their names, also while it starts.
/// </summary>
internal sealed class TestApplication : IAsyncDisposable
{
    public const string Password = "kept-between-runs";

    /// <summary>A topology needs some three seconds on an idle machine; the tests run beside each other.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly KitApplication _kit;
    private readonly DistributedApplication _application;
    private readonly CancellationTokenSource _patience = new(Patience);
    private readonly Task _starting;

    private TestApplication(KitApplication kit)
    {
        _kit = kit;
        _application = kit.Application;
        _starting = _application.StartAsync(_patience.Token);
    }

    public ResourceNotificationService Notifications => _application.ResourceNotifications;

    public IServiceProvider Services => _application.Services;

    public CancellationToken Deadline => _patience.Token;

    /// <summary>Starts an application and returns while it is starting.</summary>
    public static async Task<TestApplication> BeginAsync(Action<IDistributedApplicationBuilder> configure) =>
        new(await KitApplication.BuildAsync(KitApplication.Describe(configure)));

    /// <summary>Starts an application with one topology and returns when that is healthy.</summary>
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

    /// <summary>A builder of an application that does not run.</summary>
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
        return ExplainedAsync($"{name} to be healthy", Task.WhenAny(
            healthy, _starting.ContinueWith(starting => starting.IsFaulted ? starting : healthy, TaskScheduler.Default).Unwrap()).Unwrap());
    }

    /// <summary>Waits until a property of a resource has a value that is wanted, and returns it.</summary>
    public async Task<string> WaitForPropertyAsync(string resource, string property, Func<string?, bool> isWanted)
    {
        var snapshot = await WaitForAsync(resource, snapshot => isWanted(Value(snapshot, property)), $"another {property}");
        return Value(snapshot, property)!;
    }

    public Task<CustomResourceSnapshot> WaitForStateAsync(string resource, string state) =>
        WaitForAsync(resource, snapshot => snapshot.State?.Text == state);

    /// <summary>Waits until a resource is as is wanted, and returns how it is then.</summary>
    public async Task<CustomResourceSnapshot> WaitForAsync(
        string resource, Func<CustomResourceSnapshot, bool> isWanted, [CallerArgumentExpression(nameof(isWanted))] string what = "")
    {
        var wait = Notifications.WaitForResourceAsync(resource, update => isWanted(update.Snapshot), Deadline);
        await ExplainedAsync($"{resource}: {what}", wait);
        return (await wait).Snapshot;
    }

    public Task WaitForRoleAsync(string node, string role) => WaitForPropertyAsync(node, NodeStatus.RoleProperty, value => value == role);

    public Task<string?> PropertyAsync(string resource, string property) => SnapshotAsync(resource, snapshot => Value(snapshot, property));

    public Task<string?> StateAsync(string resource) => SnapshotAsync(resource, snapshot => snapshot.State?.Text);

    /// <summary>Returns the connection string that an application would get if it started now.</summary>
    public Task<string?> ConnectionStringAsync(string topology) =>
        Resource<RedisTopologyResource>(topology).ConnectionStringExpression.GetValueAsync(Deadline).AsTask();

    /// <summary>Runs a command as the dashboard does, and fails the test when the command fails.</summary>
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
        await _patience.CancelAsync();
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _kit.DisposeAsync();
        _patience.Dispose();
    }

    /// <summary>
    /// Waits; a wait that fails says how every resource is, because a test that failed elsewhere can not be asked any more.
    /// </summary>
    private async Task ExplainedAsync(string what, Task wait)
    {
        try
        {
            await wait;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"Waited for {what}: {failure.Message}\n{_kit.Report}", failure);
        }
    }

    private async Task<string?> SnapshotAsync(string resource, Func<CustomResourceSnapshot, string?> read) =>
        read((await Notifications.WaitForResourceAsync(resource, _ => true, Deadline)).Snapshot);

    private static string? Value(CustomResourceSnapshot snapshot, string property) =>
        snapshot.Properties.FirstOrDefault(one => one.Name == property)?.Value as string;
}
