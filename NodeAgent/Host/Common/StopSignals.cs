using System.Runtime.InteropServices;

namespace NodeAgent.Host.Common;

/// <summary>Handles SIGTERM and SIGINT, which would otherwise end the process at once.</summary>
internal sealed class StopSignals(Action stop) : IDisposable
{
    private readonly PosixSignalRegistration _terminate = Register(PosixSignal.SIGTERM, stop);
    private readonly PosixSignalRegistration _interrupt = Register(PosixSignal.SIGINT, stop);

    /// <summary>Ctrl+Break, with which Aspire stops a process on Windows.</summary>
    private readonly PosixSignalRegistration? _quit = OperatingSystem.IsWindows() ? Register(PosixSignal.SIGQUIT, stop) : null;

    public void Dispose()
    {
        _terminate.Dispose();
        _interrupt.Dispose();
        _quit?.Dispose();
    }

    private static PosixSignalRegistration Register(PosixSignal signal, Action stop) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        stop();
    });
}
