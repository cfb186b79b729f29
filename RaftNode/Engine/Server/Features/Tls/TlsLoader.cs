using System.Net.Sockets;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Tls;

/// <summary>Keeps <see cref="ServerSettings.TlsConfiguration"/> up to date with the TLS settings and certificate files.</summary>
internal sealed class TlsLoader(ServerCore server)
{
    private Task<TlsConfiguration?>? _reload;
    private long _checkedAt;
    private string? _loggedError;

    /// <summary>Applies the TLS settings. If an error occurs, the current configuration stays in effect.</summary>
    /// <exception cref="TlsException">A setting or a file is invalid.</exception>
    /// <exception cref="SocketException">The TLS port is already in use.</exception>
    public void Load()
    {
        var context = Read(server.Configuration);
        server.Settings.RebindTls(server.Settings.Tls.Port);

        // Discard any reload that started with the previous settings, so that it can't overwrite the new context.
        _reload = null;
        Use(context);
    }

    /// <summary>Calls <see cref="Load"/> for CONFIG SET and reports failures as setting errors.</summary>
    public void Activate()
    {
        try
        {
            Load();
        }
        catch (TlsException error)
        {
            server.Log.CertificatesNotLoaded(error.Message);
            throw new SettingException($"Unable to update TLS configuration. {error.Message.ReplaceLineEndings(" ")}");
        }
        catch (SocketException error)
        {
            throw new SettingException($"Unable to listen on this port. {error.Message}");
        }
    }

    /// <summary>
    /// Periodically reloads the certificate files if they have changed. The files are read on a background thread because the disk may be
    /// slow. An interval of zero disables reloading.
    /// </summary>
    public void ReloadIfDue(TimeSpan interval)
    {
        if (_reload is { IsCompleted: true } done)
        {
            _reload = null;
            Complete(done);
        }

        if (_reload is null && server.Settings.TlsConfiguration is { } current
            && interval > TimeSpan.Zero && server.Time.GetElapsedTime(_checkedAt) >= interval)
        {
            _checkedAt = server.Time.GetTimestamp();
            _reload = ReadIfChangedAsync(current.Credentials.Files);
        }
    }

    private Task<TlsConfiguration?> ReadIfChangedAsync(TlsFiles used) => Task.Run(() =>
    {
        var files = new TlsFiles(used.Settings, used.BaseDirectory);
        return files.HasSameContent(used) ? null : new TlsConfiguration(files, server.Time.GetUtcNow());
    });

    private void Complete(Task<TlsConfiguration?> reload)
    {
        var error = reload.Exception?.InnerException!.Message;
        if (error is null && reload.Result is { } renewed)
        {
            Use(renewed);
        }
        else if (error is not null && error != _loggedError)
        {
            server.Log.CertificatesNotLoaded(error);
        }

        _loggedError = error;
    }

    private TlsConfiguration? Read(ServerConfiguration configuration)
    {
        var settings = configuration.Server.Tls;
        var connectsToPeers = configuration.Raft.IsEnabled && configuration.Server.PrefersTls;
        if (settings.Port == 0 && connectsToPeers)
        {
            throw new TlsException("tls-cluster and tls-replication require tls-port, which followers use to connect to the leader");
        }

        if (settings.Port == 0 && configuration.Http is not { UsesTls: true, Port: > 0 })
        {
            return null;
        }

        var files = new TlsFiles(settings, Path.GetFullPath(configuration.Snapshots.DirectoryPath));
        var verifies = connectsToPeers || settings is { Port: > 0, ClientCertificates: not ClientCertificates.NotRequested };
        return verifies && files.CaFiles.Count == 0
            ? throw new TlsException("Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster, tls-replication or "
                + $"tls-auth-clients are enabled{(connectsToPeers ? ", or when a Raft node has port set to 0" : "")}!")
            : new TlsConfiguration(files, server.Time.GetUtcNow());
    }

    private void Use(TlsConfiguration? context)
    {
        server.Settings.TlsConfiguration = context;
        if (context?.Credentials.Server.Certificate is { } certificate)
        {
            server.Log.CertificatesLoaded(certificate.Subject, certificate.SerialNumber, $"{certificate.NotAfter.ToUniversalTime():u}");
        }

        foreach (var error in context?.Credentials.Skipped ?? [])
        {
            server.Log.AuthoritySkipped(error);
        }
    }
}
