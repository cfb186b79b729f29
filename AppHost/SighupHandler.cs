using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AppHost;

/// <summary>
/// Handles SIGHUP, which is sent when the terminal closes or a remote session disconnects. The .NET host doesn't handle this signal, so it
/// would otherwise exit without a graceful shutdown.
/// </summary>
internal static class SighupHandler
{
    /// <summary>Registers a SIGHUP handler that shuts down the application gracefully. Dispose the result to remove the handler.</summary>
    public static IDisposable Register(DistributedApplication application)
    {
        var lifetime = application.Services.GetRequiredService<IHostApplicationLifetime>();
        return PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            lifetime.StopApplication();
        });
    }
}
