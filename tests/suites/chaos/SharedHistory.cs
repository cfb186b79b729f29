using Simulation.Clients;

namespace Chaos;

/// <summary>A thread-safe operation history shared by concurrent clients.</summary>
internal sealed class SharedHistory(Random random)
{
    private readonly Lock _lock = new();
    private readonly History _history = new();
    private readonly Workload _workload = new(random);

    /// <summary>Gets all recorded operations. Read this property only after all clients have stopped.</summary>
    public IReadOnlyList<Operation> Operations => _history.Operations;

    public int Succeeded => _history.Succeeded;

    public int Unknown => _history.Unknown;

    /// <summary>Generates a client's next operation and records its invocation.</summary>
    public Operation Begin(int client, string? watched)
    {
        lock (_lock)
        {
            var operation = _workload.Next(client, watched);
            _history.Invoke(operation);
            return operation;
        }
    }

    /// <summary>Records the invocation of an operation.</summary>
    public void Begin(Operation operation)
    {
        lock (_lock)
        {
            _history.Invoke(operation);
        }
    }

    public void Succeed(Operation operation, string result)
    {
        lock (_lock)
        {
            _history.Succeed(operation, result);
        }
    }

    public void Fail(Operation operation)
    {
        lock (_lock)
        {
            _history.Fail(operation);
        }
    }
}
