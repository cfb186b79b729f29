using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Tls;

/// <summary>Provides the TLS settings and loads the TLS certificates.</summary>
internal sealed class TlsFeature : Feature
{
    private TlsLoader? _loader;
    private long _reloadSeconds = 1;

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        .. new TlsSettingDefinitions(configuration.Server).ContextSettings.Select(definition => definition with { Activate = Activate }),
        .. new TlsSettingDefinitions(configuration.Server).AnnouncedPorts,
        Setting.Number("tls-auto-reload-interval", () => _reloadSeconds, value => _reloadSeconds = value, 0, int.MaxValue),
        Setting.Flag("http-tls", () => configuration.Http.UsesTls, value => configuration.Http.UsesTls = value) with { IsImmutable = true },
    ];

    public override FeatureParts Attach(ServerContext server)
    {
        // Load the certificates now, because the HTTPS listener starts before the features are opened.
        var loader = _loader = new TlsLoader(server);
        loader.Load();
        return new() { Tick = () => loader.ReloadIfDue(TimeSpan.FromSeconds(_reloadSeconds)), Info = [new("Server", () => Info(server))] };
    }

    private void Activate() => _loader!.Activate();

    private static IEnumerable<(string Name, object Value)> Info(ServerContext server)
    {
        if (server.Settings.TlsConfiguration?.Credentials.Server.Certificate is { } certificate)
        {
            var left = certificate.NotAfter.ToUniversalTime() - server.Time.GetUtcNow().UtcDateTime;
            yield return ("tls_port", server.Settings.Tls.Port);
            yield return ("tls_server_cert_serial", certificate.SerialNumber);
            yield return ("tls_server_cert_expires_in_seconds", Math.Max(0, (long)left.TotalSeconds));
        }
    }
}
