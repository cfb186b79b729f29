using Microsoft.Extensions.Logging;
using RaftNode.Backups.Stores;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server;

/// <summary>The settings that a server is made with, read before there is a log to write to.</summary>
/// <param name="Configuration">The settings.</param>
/// <param name="Features">The features, each with its own settings.</param>
/// <param name="Table">The settings by name.</param>
/// <param name="LeftOut">Settings of Redis's that this server does not have: where they stand, their names, and why.</param>
internal sealed record ServerSetup(
    ServerConfiguration Configuration, IReadOnlyList<Feature> Features, SettingsTable Table,
    IReadOnlyList<(string Origin, string Name, string Reason)> LeftOut)
{
    /// <summary>Reads the command line and redis.conf. A later line overrides an earlier one, even an invalid one.</summary>
    /// <exception cref="ConfigurationException">
    /// A line that counts is wrong. The message has no value of it, which may be a secret.
    /// </exception>
    public static ServerSetup Read(CommandLine start, CloudStoreFactory? cloudStores = null)
    {
        var configuration = new ServerConfiguration { Path = start.Path };
        var features = FeatureList.Create(cloudStores);
        var table = new SettingsTable(configuration, features.SelectMany(feature => feature.Settings(configuration)));
        var leftOut = new List<(string, string, string)>();
        var problems = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, (line, origin)) in start.Lines.Index())
        {
            var name = ConfigurationLine.ShownName(line);
            var subject = table.Find(name)?.AliasOf ?? UnsupportedSettings.SubjectOf(line);
            problems.Remove(subject);
            try
            {
                if (table.Apply(line, isOfFile: index < start.FileLines) is var (omitted, reason))
                {
                    leftOut.Add((origin, omitted, reason));
                }
            }
            catch (SettingException problem)
            {
                problems.Add(subject, $"{origin}: {name}: {problem.Message}");
            }
        }

        // An unknown setting of TLS may be a restriction, and is harmless only while TLS is off.
        foreach (var (origin, name, reason) in configuration.Server.Tls.Port == 0 ? [] : leftOut)
        {
            if (name.StartsWith("tls-", StringComparison.OrdinalIgnoreCase))
            {
                problems[name] = $"{origin}: {name}: {reason}. Leave it out to start without it";
            }
        }

        if (problems.Count > 0)
        {
            throw new ConfigurationException(string.Join(Environment.NewLine, problems.Values));
        }

        // Releases without TLS ran with these settings. CONFIG SET refuses the same state, so a running member never drops its TLS.
        if (configuration is { Group.IsOn: true, Server.Tls: { Port: 0, BetweenMembers: true } tls })
        {
            configuration.Server.Tls = tls with { Cluster = false, Replication = false };
            leftOut.Add(("TLS", tls.Cluster ? "tls-cluster" : "tls-replication", "it needs tls-port, so this member uses clear text"));
        }

        configuration.Snapshots.Rules.IsStarting = false;
        return new ServerSetup(configuration, features, table, leftOut);
    }

    /// <summary>Logs the settings that were left out.</summary>
    public void Report(ILogger log)
    {
        foreach (var (origin, name, reason) in LeftOut)
        {
            log.SettingLeftOut(origin, name, reason);
        }
    }
}
