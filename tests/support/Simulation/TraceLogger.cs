using Microsoft.Extensions.Logging;
using Simulation.Nodes;

namespace Simulation;

/// <summary>Writes a server's log messages to the simulation trace.</summary>
internal sealed class TraceLogger(Simulator simulator, SimulatedNode node) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        simulator.Trace($"{node.Name} logs: {formatter(state, exception)}");
}
