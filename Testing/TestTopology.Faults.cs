using System.Diagnostics.CodeAnalysis;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Testing;

/// <summary><content>Contains the members that inject a <see cref="Fault"/>, check writes, and run drills.</content></summary>
public sealed partial class TestTopology
{
    private const string OverloadRule = "RS0026:Do not add multiple overloads with optional parameters";
    private const string OverloadJustification = "The overloads differ in the type of a required parameter.";

    /// <inheritdoc cref="DrillRunner.RunAsync" path="/*[not(@name='services' or @name='name')]"/>
    public Task<DrillReport> DrillAsync(Action<DrillOptions>? configure = null, CancellationToken cancellationToken = default) =>
        DrillRunner.RunAsync(_application.Application.Services, Name, configure + (drill => drill.IsInTest = true), cancellationToken);

    /// <inheritdoc cref="FaultRunner.InjectAsync"/>
    public Task<FaultScope> InjectAsync(Fault fault, CancellationToken cancellationToken = default) =>
        Runner.InjectAsync(fault, cancellationToken);

    /// <inheritdoc cref="FaultRunner.CheckWritesAsync"/>
    [SuppressMessage("ApiDesign", OverloadRule, Justification = OverloadJustification)]
    public Task<WriteReport> CheckWritesAsync(
        Fault fault,
        Func<int, Task> write,
        Func<Task<int[]?>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _application.GuardAsync(token => Runner.CheckWritesAsync(fault, write, readBack, options, token), cancellationToken);

    /// <inheritdoc cref="FaultRunner.CheckWritesAsync"/>
    /// <remarks>A write counts as acknowledged only if its response has a successful status code.</remarks>
    [SuppressMessage("ApiDesign", OverloadRule, Justification = OverloadJustification)]
    public Task<WriteReport> CheckWritesAsync(
        Fault fault,
        Func<int, Task<HttpResponseMessage>> write,
        Func<Task<int[]?>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(write);
        return CheckWritesAsync(fault, id => EnsureSuccessAsync(write(id)), readBack, options, cancellationToken);
    }

    /// <inheritdoc cref="FaultRunner.CheckCounterAsync"/>
    [SuppressMessage("ApiDesign", OverloadRule, Justification = OverloadJustification)]
    public Task<CounterReport> CheckCounterAsync(
        Fault fault,
        Func<Task> increment,
        Func<Task<long>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _application.GuardAsync(token => Runner.CheckCounterAsync(fault, increment, readBack, options, token), cancellationToken);

    /// <inheritdoc cref="FaultRunner.CheckCounterAsync"/>
    /// <remarks>An increment counts as acknowledged only if its response has a successful status code.</remarks>
    [SuppressMessage("ApiDesign", OverloadRule, Justification = OverloadJustification)]
    public Task<CounterReport> CheckCounterAsync(
        Fault fault,
        Func<Task<HttpResponseMessage>> increment,
        Func<Task<long>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(increment);
        return CheckCounterAsync(fault, () => EnsureSuccessAsync(increment()), readBack, options, cancellationToken);
    }

    private static async Task EnsureSuccessAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request.ConfigureAwait(false);
        response.EnsureSuccessStatusCode();
    }
}
