using System.Globalization;
using System.Net.NetworkInformation;

namespace AppHost;

/// <summary>Reads the AppHost settings that aren't specific to a topology.</summary>
internal static class Settings
{
    /// <summary>
    /// The host's shutdown timeout, twice as long as the orchestrator waits for a process to exit after signaling it. If the orchestrator
    /// was killed, shutdown takes the full timeout.
    /// </summary>
    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    private const int DefaultApiPort = 5180;
    private const int MaxPort = 65_535;

    /// <summary>Returns the port that the API listens on.</summary>
    /// <exception cref="DistributedApplicationException">The setting is not a valid port, or the port is in use.</exception>
    public static int ApiPort(IDistributedApplicationBuilder builder)
    {
        var text = builder.Configuration[nameof(ApiPort)];
        var port = DefaultApiPort;
        if (!string.IsNullOrEmpty(text)
            && !(int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and <= MaxPort))
        {
            throw new DistributedApplicationException(
                $"{nameof(ApiPort)}: '{text}' is not a valid port. Use a number from 1 to {MaxPort}.");
        }

        return builder.ExecutionContext.IsRunMode && IsInUse(port)
            ? throw new DistributedApplicationException(
                $"The API's port {port} is in use. Stop the process that is using it, "
                + $"or choose another port with --{nameof(ApiPort)}={port + 1}.")
            : port;
    }

    /// <summary>
    /// Determines whether to run a standalone RaftNode server alongside the topologies, based on the <c>RaftNode</c> setting.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The setting is neither <c>true</c> nor <c>false</c>.</exception>
    public static bool ShouldRunRaftNode(IDistributedApplicationBuilder builder, bool defaultValue)
    {
        var text = builder.Configuration["RaftNode"];
        return string.IsNullOrEmpty(text) ? defaultValue
            : bool.TryParse(text, out var runs) ? runs
            : throw new DistributedApplicationException($"RaftNode: '{text}' is not valid. Use true or false.");
    }

    private static bool IsInUse(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
}
