using Microsoft.Extensions.Logging;
using RaftNode.Backups.Stores;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server;

/// <summary>Holds the settings that a server is created with. They are read before logging is available.</summary>
/// <param name="Configuration">The setting values.</param>
/// <param name="Features">The features, each with its own settings.</param>
/// <param name="Table">The settings, indexed by name.</param>
/// <param name="IgnoredSettings">The ignored settings, each with its origin, its name and the reason.</param>
internal sealed record ServerSetup(
    ServerConfiguration Configuration, IReadOnlyList<Feature> Features, SettingsTable Table,
    IReadOnlyList<(string Origin, string Name, string Reason)> IgnoredSettings)
{
    /// <summary>
    /// Applies the command line and redis.conf. A later line overrides an earlier line for the same setting, even if the earlier line is
    /// invalid.
    /// </summary>
    /// <exception cref="ConfigurationException">
    /// A line that isn't overridden is invalid. The message omits the value, which could be a secret.
    /// </exception>
    public static ServerSetup Read(CommandLine start, CloudStoreFactory? cloudStores = null)
    {
        var configuration = new ServerConfiguration { Path = start.Path };
        var features = FeatureList.Create(cloudStores);
        var table = new SettingsTable(configuration, features.SelectMany(feature => feature.Settings(configuration)));
        var ignored = new List<(string, string, string)>();
        var errors = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, (line, origin)) in start.Lines.Index())
        {
            var name = ConfigurationLine.GetDisplayName(line);
            var subject = table.Find(name)?.AliasOf ?? UnsupportedSettings.GetOverrideKey(line);
            errors.Remove(subject);
            try
            {
                if (table.Apply(line, isFromFile: index < start.FileLines) is var (omitted, reason))
                {
                    ignored.Add((origin, omitted, reason));
                }
            }
            catch (SettingException exception)
            {
                errors.Add(subject, $"{origin}: {name}: {exception.Message}");
            }
        }

        // An unknown TLS setting could be a security restriction, so it can be ignored only if TLS is disabled.
        foreach (var (origin, name, reason) in configuration.Server.Tls.Port == 0 ? [] : ignored)
        {
            if (name.StartsWith("tls-", StringComparison.OrdinalIgnoreCase))
            {
                errors[name] = $"{origin}: {name}: {reason}. Remove the setting to start the server";
            }
        }

        if (errors.Count > 0)
        {
            throw new ConfigurationException(string.Join(Environment.NewLine, errors.Values));
        }

        // Accept this combination for compatibility with releases that had no TLS. CONFIG SET rejects it, so a running node never falls
        // back to plaintext.
        if (configuration is { Raft.IsEnabled: true, Server.Tls: { Port: 0, IsPeerTlsEnabled: true } tls })
        {
            configuration.Server.Tls = tls with { Cluster = false, Replication = false };
            ignored.Add(("TLS", tls.Cluster ? "tls-cluster" : "tls-replication", "tls-port is not set, so this node uses plaintext"));
        }

        configuration.Snapshots.Rules.IsStarting = false;
        return new ServerSetup(configuration, features, table, ignored);
    }

    /// <summary>Logs the settings that were ignored.</summary>
    public void Report(ILogger log)
    {
        foreach (var (origin, name, reason) in IgnoredSettings)
        {
            log.SettingLeftOut(origin, name, reason);
        }
    }
}
