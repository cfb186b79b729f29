using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Server;

/// <summary>Generates the server's configuration file.</summary>
/// <exception cref="StartException">The password of a user is missing or invalid.</exception>
internal sealed class ServerConfiguration(AgentSettings settings, NodeSecrets secrets, CommandNames names)
{
    private readonly string[] _users = [.. settings.Users.Select(user => Define(user, secrets.Read(user.PasswordVariable), settings.Kind))];

    /// <summary>Returns the path of the file. It encodes the node's machine and zone, so that clients can read them from INFO.</summary>
    public static string GetPath(string? machine, string? zone) =>
        machine is null ? "/tmp/node.conf" : $"/tmp/placement/{machine}/{zone ?? "-"}/node.conf";

    /// <summary>Writes the file. If the user has configured an ACL file, also writes a copy of that with the node's own users.</summary>
    /// <remarks>A server rejects a configuration that has both an ACL file and users.</remarks>
    public void Write(string path, NodeAddress address, IReadOnlyList<string> coreLines)
    {
        var (text, configured) = (Render(address, coreLines), new ServerSettings(settings));
        if (settings.Kind != NodeKind.Raft && configured.Get("aclfile") is { Length: > 0 } aclFile)
        {
            var lines = text.Split('\n').ToLookup(line => line.StartsWith("user ", StringComparison.Ordinal));
            var users = File.ReadAllLines(Path.Combine(configured.Get("dir") ?? "", aclFile)).Concat(lines[true])
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .DistinctBy(words => words.ElementAtOrDefault(1))
                .Select(words => string.Join(' ', words) + "\n");
            SmallFile.WritePrivate($"{path}.acl", string.Concat(users));
            text = string.Join('\n', [.. lines[false], $"aclfile {ServerSettings.Quote($"{path}.acl")}", ""]);
        }

        SmallFile.WritePrivate(path, text);
    }

    /// <summary>Returns the text of the file, which ends with the core's lines.</summary>
    public string Render(NodeAddress address, IReadOnlyList<string> coreLines)
    {
        // Replace the secret last, because it can contain the other tokens.
        var generated = settings.Configuration.Select(line => line
            .Replace(AgentSettings.AddressToken, address.Host, StringComparison.Ordinal)
            .Replace(AgentSettings.HostToken, address.Name, StringComparison.Ordinal)
            .Replace(AgentSettings.SecretToken, ServerSettings.Quote(secrets.NodeSecret), StringComparison.Ordinal));
        return string.Join('\n', [.. generated, .. _users, .. names.UserConfiguration, .. coreLines, ""]);
    }

    private static string Define(AgentUser user, string password, NodeKind kind) =>
        $"user {user.Name} on {(kind == NodeKind.Raft ? ServerSettings.Quote($">{password}") : $"#{Credentials.Hash(password)}")} "
            + user.Rules;
}
