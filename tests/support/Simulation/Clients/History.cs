namespace Simulation.Clients;

/// <summary>Records the operations of all clients and their results in invocation order.</summary>
internal sealed class History
{
    private long _events;

    /// <summary>Gets or sets the callback that is invoked after an operation succeeds.</summary>
    public Action<Operation>? OnSuccess { get; set; }

    public List<Operation> Operations { get; } = [];

    public int Succeeded => Operations.Count(operation => operation.Result is not null);

    public int LocalReads => Operations.Count(operation => operation is { Runner: Runner.Cache, Result: not null });

    public int Unknown => Operations.Count(operation => operation is { Result: null, HasFailed: false });

    public void Invoke(Operation operation)
    {
        operation.InvokedAt = ++_events;
        Operations.Add(operation);
    }

    public void Succeed(Operation operation, string result)
    {
        operation.CompletedAt = ++_events;
        operation.Result = result;
        OnSuccess?.Invoke(operation);
    }

    public void Fail(Operation operation)
    {
        operation.CompletedAt = ++_events;
        operation.HasFailed = true;
    }
}
