using System.Text;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Host.Server;

/// <summary>Applies the user's <c>rename-command</c> settings. A disabled command that the agent needs gets a secret name.</summary>
internal sealed class CommandNames
{
    private static readonly string[] Required =
        ["ACL", "BGREWRITEAOF", "BGSAVE", "CLIENT", "CLUSTER", "CONFIG", "DBSIZE", "EXEC", "FUNCTION", "MULTI", "REPLICAOF", "ROLE"];

    private readonly Dictionary<string, byte[]> _names = new(StringComparer.OrdinalIgnoreCase);

    public CommandNames(AgentSettings settings, NodeSecrets secrets)
    {
        List<string> lines = [];
        foreach (var line in settings.UserConfiguration)
        {
            lines.Add(line);
            if (!InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words)
                || words is not [var setting, var oldName, var newName] || !Ascii.EqualsIgnoreCase(setting, "rename-command"u8))
            {
                continue;
            }

            // A line can rename a command that an earlier line has renamed.
            var current = Encoding.UTF8.GetString(oldName);
            var command = _names.FirstOrDefault(name => Ascii.EqualsIgnoreCase(name.Value, oldName)).Key ?? current.ToUpperInvariant();
            if (newName is [] && !settings.IsRaftNode && Required.Contains(command))
            {
                var secretName = secrets.DeriveText($"command {command}");
                lines[^1] = $"rename-command {ServerSettings.Quote(current)} {secretName}";
                newName = Encoding.ASCII.GetBytes(secretName);
            }

            if (newName is not [])
            {
                _names[command] = newName;
            }
        }

        UserConfiguration = lines;
    }

    /// <summary>Gets the user's lines, with the secret names.</summary>
    public IReadOnlyList<string> UserConfiguration { get; }

    /// <summary>Returns the bytes of a pipeline.</summary>
    public byte[] Encode(IReadOnlyList<RedisCommand> commands)
    {
        using var bytes = new MemoryStream();
        foreach (var command in commands)
        {
            var wire = command.Wire.AsSpan();
            if (_names.TryGetValue(command.Name, out var name))
            {
                var nameStart = RespHeader.Size(command.ArgumentCount + 1);
                bytes.Write(wire[..nameStart]);
                bytes.Write(Encoding.ASCII.GetBytes($"${name.Length}\r\n"));
                bytes.Write(name);
                wire = wire[(nameStart + RespHeader.Size(command.Name.Length) + command.Name.Length)..];
            }

            bytes.Write(wire);
        }

        return bytes.ToArray();
    }
}
