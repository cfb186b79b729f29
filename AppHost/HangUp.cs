using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AppHost;

/// <summary>
/// Handles a closed terminal or a lost connection. A host shuts down in order for other signals only, and SIGHUP would kill it.
/// </summary>
internal static class HangUp
{
    /// <summary>Ends the application in order on SIGHUP, until the result is disposed of.</summary>
    public static IDisposable Ends(DistributedApplication application)
    {
        var lifetime = application.Services.GetRequiredService<IHostApplicationLifetime>();
        return PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            lifetime.StopApplication();
        });
    }
}
