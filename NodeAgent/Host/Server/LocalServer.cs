using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using RedisLib;

namespace NodeAgent.Host.Server;

/// <summary>Combines the files, the process and the connections of this node's server.</summary>
internal sealed class LocalServer
{
    private readonly ServerConfiguration _configuration;
    private readonly string _path;
    private readonly string? _logPath;
    private readonly Action<string> _log;

    /// <summary>Validates the secrets, and writes the TLS files.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="secrets">The node's secrets.</param>
    /// <param name="environment">Returns the value of an environment variable.</param>
    /// <param name="path">The path of the configuration file.</param>
    /// <param name="command">The server's executable and arguments, which include that path.</param>
    /// <param name="log">Writes a message to the node's log.</param>
    /// <exception cref="StartException">A password or a certificate is invalid.</exception>
    public LocalServer(
        AgentSettings settings,
        NodeSecrets secrets,
        Func<string, string?> environment,
        string path,
        IReadOnlyList<string> command,
        Action<string> log)
    {
        (_path, _log) = (path, log);
        var configured = new ServerSettings(settings);
        _logPath = configured.Get("logfile") is { Length: > 0 } file ? Path.Combine(configured.Get("dir") ?? "", file) : null;
        var names = new CommandNames(settings, secrets);
        _configuration = new(settings, secrets, names);
        var authenticate = settings.Kind != NodeKind.Raft
            ? RedisCommand.Create("AUTH", Credentials.AgentUser, secrets.DeriveText(Credentials.AgentUser))
            : secrets.Password is { } password ? RedisCommand.Create("AUTH", password) : null;
        var tls = settings.UsesTls || settings.PeerTlsPort != 0 ? PrepareTls(settings, secrets, environment, log) : null;
        Client = new(settings.Local?.DirectPorts.Server ?? settings.Port, authenticate, names, tls);
        Process = new(command);
    }

    public ServerClient Client { get; }

    public ServerProcess Process { get; }

    /// <summary>Writes the configuration file, and runs the server until it exits.</summary>
    public async Task<ServerExit> RunAsync(NodeAddress address, IReadOnlyList<string> coreLines)
    {
        try
        {
            _configuration.Write(_path, address, coreLines);
        }
        catch (Exception exception) when (SmallFile.IsFailure(exception))
        {
            _log($"failed to write the server's configuration: {exception.Message}");
            return new(1, exception.Message);
        }

        var logFile = _logPath is null ? null : new LogFile(_logPath);
        var exit = await Process.RunAsync();
        Client.Disconnect();
        return exit with { Output = exit.Output + logFile?.ReadTail() };
    }

    /// <summary>Asks the server to shut down, or kills it. Windows has no signal for the former.</summary>
    public void Stop(bool kill)
    {
        if (kill)
        {
            Process.Kill();
        }
        else if (!OperatingSystem.IsWindows())
        {
            Process.Terminate();
        }
        else
        {
            _ = Client.SendAsync([RedisCommand.Create("SHUTDOWN")], Node.ReplyTimeout);
        }
    }

    /// <summary>Writes the PEM files, and returns what the agent needs to connect, or null if it connects without TLS.</summary>
    private static ServerTls? PrepareTls(AgentSettings settings, NodeSecrets secrets, Func<string, string?> environment, Action<string> log)
    {
        var generated = new ServerSettings(settings with { UserConfiguration = [] });
        if (settings.Local is not null)
        {
            // The AppHost has written the files.
            return settings.UsesTls
                ? new(new(File.ReadAllText(generated.Get("tls-ca-cert-file")!), Identity: ""), "localhost", log)
                : null;
        }

        var hasKeyPassword = new ServerSettings(settings).Get("tls-key-file-pass") is not null;
        var files = settings.UsesTls ? TlsFiles.Read(environment, hasKeyPassword) : TlsFiles.Derive(secrets);
        files.Write(Path.GetDirectoryName(generated.Get("tls-ca-cert-file")) ?? "/tmp/tls");
        return settings.UsesTls ? new(files, settings.Topology, log) : null;
    }
}
