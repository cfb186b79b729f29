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
    /// <param name="log">Writes a message to the node's log.</param>
    /// <exception cref="StartException">A password or a certificate is invalid.</exception>
    public LocalServer(AgentSettings settings, NodeSecrets secrets, Func<string, string?> environment, string path, Action<string> log)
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
        Client = new(settings.Port, authenticate, names, tls);
        Process = new(settings.Command);
    }

    public ServerClient Client { get; }

    public ServerProcess Process { get; }

    /// <summary>Writes the configuration file, and runs the server until it exits.</summary>
    public async Task<ServerExit> RunAsync(NodeAddress address, IReadOnlyList<string> coreLines)
    {
        try
        {
            SmallFile.WritePrivate(_path, _configuration.Render(address, coreLines));
        }
        catch (Exception exception) when (SmallFile.IsFailure(exception))
        {
            _log($"failed to write the server's configuration: {exception.Message}");
            return new(1, exception.Message);
        }

        var logFile = _logPath is null ? null : new LogFile(_logPath);
        var exit = await Process.RunAsync(_path);
        Client.Disconnect();
        return exit with { Output = exit.Output + logFile?.ReadTail() };
    }

    /// <summary>Writes the PEM files, and returns what the agent needs to connect, or null if it connects without TLS.</summary>
    private static ServerTls? PrepareTls(AgentSettings settings, NodeSecrets secrets, Func<string, string?> environment, Action<string> log)
    {
        var hasKeyPassword = new ServerSettings(settings).Get("tls-key-file-pass") is not null;
        var files = settings.UsesTls ? TlsFiles.Read(environment, hasKeyPassword) : TlsFiles.Derive(secrets);
        var generated = new ServerSettings(settings with { UserConfiguration = [] });
        files.Write(Path.GetDirectoryName(generated.Get("tls-ca-cert-file")) ?? "/tmp/tls");
        return settings.UsesTls ? new(files, settings.Topology, log) : null;
    }
}
