using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode;
using RaftNode.Backups.Restoring;
using RaftNode.CloudStores;
using RaftNode.Otlp;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Wal;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Server.Http;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Logging.Writers;
using RaftNode.Telemetry.Metrics;

if (args is ["--version" or "-v"])
{
    Console.WriteLine(ServerVersion.VersionLine);
    return 0;
}

// Ignore SIGXFSZ (file size limit exceeded), which would otherwise terminate the process. The write also fails, and the caller handles that
// error. Keep the registration until exit, because a pending signal without a handler would still terminate the process.
const PosixSignal FileLimitSignal = (PosixSignal)25;
var fileLimit = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(FileLimitSignal, static signal => signal.Cancel = true);

// Ignore SIGHUP, as Redis does. Otherwise, closing the terminal would kill the server before it could save.
var hangUp = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, static signal => signal.Cancel = true);

ServerLogger? log = null;
try
{
    if (args is ["--document-commands"])
    {
        using var unopened = RedisServer.Create(CommandDocument.Setup, TimeProvider.System, NullLogger.Instance);
        Console.Out.Write(CommandDocument.Generate(unopened.Commands));
        return 0;
    }

    if (args.Contains(HealthCheck.Option))
    {
        return HealthCheck.Run(
            ServerSetup.Read(CommandLine.Read([.. args.Where(argument => argument != HealthCheck.Option)])).Configuration,
            Console.Out);
    }

    if (RestoreOptions.IsSpecified(args))
    {
        Restorer.Run(args, Console.Out, CloudStore.Open);
        return 0;
    }

    var setup = ServerSetup.Read(CommandLine.Read(args), CloudStore.Open);
    log = new ServerLogger(setup.Configuration.Logs, TimeProvider.System);
    log.Start(setup.Configuration.Snapshots.DirectoryPath);
    AppDomain.CurrentDomain.UnhandledException += (_, crash) => log.LogCrash(crash.ExceptionObject as Exception);
    using var server = RedisServer.Create(setup, TimeProvider.System, log);
    using var http = setup.Configuration.Http.Port == 0
        ? null
        : new HttpMonitor(
            setup.Configuration,
            server.Metrics,
            new MetricsPage(server.Metrics, TimeProvider.System, () => log.LostLines),
            TimeProvider.System,
            log);
    using var export = TelemetryExport.IsEnabled ? new TelemetryExport(server.Metrics, log) : null;
    server.Open();
    using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

    // On Windows, supervisors stop a process with Ctrl+Break (SIGQUIT), because it is the only signal that can target one process group.
    using var quit = OperatingSystem.IsWindows() ? PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Stop) : null;
    server.Run();
    return 0;

    void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        log.SignalReceived(signal.Signal.ToString());
        server.Stop();
    }
}
catch (Exception exception) when (exception is ConfigurationException or RdbException or AofException or LogException or EntryException
    or IOException or UnauthorizedAccessException or System.Net.Sockets.SocketException)
{
    log?.Failed(exception.Message);
    await Console.Error.WriteLineAsync(exception.Message);
    return 1;
}
finally
{
    log?.Dispose();
    GC.KeepAlive(fileLimit);
    GC.KeepAlive(hangUp);
}
