using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Config;

/// <summary>Implements the CONFIG command on top of the settings table. See https://redis.io/docs/latest/commands/config-get/</summary>
/// <param name="settings">The table of all settings.</param>
/// <param name="server">The server settings that determine which clients may change protected settings.</param>
/// <param name="path">The path of the redis.conf file that the server was started with, or null if there is none.</param>
/// <param name="resetStatistics">The callback that resets the INFO statistics.</param>
/// <param name="log">The logger for failures to rewrite the file or to roll back a setting.</param>
internal sealed class ConfigCommands(SettingsTable settings, ServerSettings server, string? path, Action resetStatistics, ILogger log)
{
    private const CommandFlags Flags = CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    private static readonly string[] Help =
    [
        "CONFIG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "GET <pattern>",
        "    Return parameters matching the glob-like <pattern> and their values.",
        "SET <directive> <value>",
        "    Set the configuration <directive> to <value>.",
        "RESETSTAT",
        "    Reset statistics reported by the INFO command.",
        "REWRITE",
        "    Rewrite the configuration file.",
        "HELP",
        "    Prints this help.",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new("config", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for server configuration commands", Since = "2.0.0", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
        },
    ];

    private IReadOnlyList<Command> Subcommands =>
    [
        new("config|get", -3, Flags, KeySpecification.None, Get)
        {
            Summary = "Get the values of configuration parameters", Since = "2.0.0",
            Complexity = "O(N*M) where N is the number of settings and M is the number of patterns",
            Arguments = "(parameter)...",
        },
        new("config|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "5.0.0", Complexity = "O(1)",
        },
        new("config|resetstat", 2, Flags, KeySpecification.None, ResetStatistics)
        {
            Summary = "Reset the stats returned by INFO", Since = "2.0.0", Complexity = "O(1)",
        },
        new("config|rewrite", 2, Flags, KeySpecification.None, Rewrite)
        {
            Summary = "Rewrite the configuration file with the in memory configuration", Since = "2.8.0", Complexity = "O(1)",
        },
        new("config|set", -4, Flags, KeySpecification.None, Set)
        {
            Summary = "Set configuration parameters to the given values", Since = "2.0.0",
            Complexity = "O(N) where N is the number of parameters provided",
            Difference = "`proto-max-bulk-len` is limited to 1048576000 (1000mb), because a key and its value share one memory block "
                + "and a block can't exceed 2 GB.",
            Arguments = "(parameter value)...",
            Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
        },
    ];

    /// <summary>
    /// Implements CONFIG GET. A setting requested by name is returned under the name that the client used. A setting matched by a pattern
    /// is returned under its canonical name.
    /// </summary>
    private void Get(CommandContext context)
    {
        var found = new Dictionary<Setting, string>();
        for (var i = 2; i < context.Count; i++)
        {
            var requested = ByteText.Decode(context[i]);
            if (settings.Find(requested) is { } named)
            {
                found.TryAdd(named, requested);
                continue;
            }

            var pattern = Encoding.UTF8.GetBytes(requested.ToLowerInvariant());
            foreach (var setting in settings.All.Where(setting => Glob.Matches(pattern, Encoding.UTF8.GetBytes(setting.Name))))
            {
                found.TryAdd(setting, setting.Name);
            }
        }

        var visible = found.Where(one => !one.Key.IsHidden).ToList();
        context.Reply.WriteMapHeader(visible.Count);
        foreach (var (setting, name) in visible)
        {
            context.Reply.WriteBulkString(ByteText.Encode(name));
            context.Reply.WriteBulkString(ByteText.Encode(setting.Read()));
        }
    }

    /// <summary>Implements CONFIG SET. If one of the settings can't be changed, the others are rolled back.</summary>
    private void Set(CommandContext context)
    {
        if (context.Count % 2 != 0)
        {
            context.Fail(Errors.Syntax);
            return;
        }

        RedactSecrets(context);
        var changes = new List<(Setting Setting, string Value)>();
        for (var i = 2; i < context.Count; i += 2)
        {
            var name = Encoding.UTF8.GetString(context[i]);
            if (settings.Find(name) is not { } setting)
            {
                RejectUnknown(context, i);
                return;
            }

            changes.Add((setting, ByteText.Decode(context[i + 1])));
        }

        for (var i = 0; i < changes.Count; i++)
        {
            var (setting, _) = changes[i];
            if (setting.IsImmutable)
            {
                Reject(context, setting, "can't set immutable config");
                return;
            }

            if (setting.IsProtected && !server.ProtectedSettings.Includes(((Session)context.Client).Socket))
            {
                Reject(context, setting, "can't set protected config");
                return;
            }

            if (changes.FindIndex(change => change.Setting == setting) < i)
            {
                Reject(context, setting, "duplicate parameter");
                return;
            }
        }

        Set(context, changes);
    }

    /// <summary>Marks the values of secret settings for redaction in MONITOR and SLOWLOG, even if the request is invalid.</summary>
    private void RedactSecrets(CommandContext context)
    {
        for (var i = 2; i < context.Count; i += 2)
        {
            if (settings.Find(Encoding.UTF8.GetString(context[i])) is { IsSecret: true })
            {
                context.RedactedArguments.Add(i + 1);
            }
        }
    }

    /// <summary>
    /// Applies the changes, and rolls them back if one fails. All values are parsed first, so an invalid value has no side effects.
    /// </summary>
    private void Set(CommandContext context, List<(Setting Setting, string Value)> changes)
    {
        var sets = new List<(Setting Setting, Action Set)>();
        foreach (var (setting, value) in changes)
        {
            try
            {
                sets.Add((setting, setting.Parse(value)));
                if (setting.Activate is { } activate && !sets.Exists(earlier => earlier.Set == activate))
                {
                    sets.Add((setting with { Phase = SettingPhase.SideEffect }, activate));
                }
            }
            catch (SettingException exception)
            {
                Reject(context, setting, exception.Message);
                return;
            }
        }

        var applied = new List<(Setting Setting, Action Undo)>();
        foreach (var (setting, set) in sets.OrderBy(change => change.Setting.Phase))
        {
            var before = setting.Read();
            try
            {
                set();
            }
            catch (SettingException exception)
            {
                Reject(context, setting, exception.Message + RollBack(applied));
                return;
            }

            // A rollback restores the values in reverse order and then reruns the activation callbacks with the restored values.
            var isActivation = set == setting.Activate;
            applied.Insert(isActivation ? applied.Count : 0, (setting, isActivation ? set : () => setting.Parse(before)()));
        }

        context.Reply.WriteOk();
    }

    /// <summary>Restores the previous values of the changed settings.</summary>
    /// <returns>
    /// Text to append to the error reply for each setting that couldn't be restored, or an empty string if all were restored.
    /// </returns>
    private string RollBack(List<(Setting Setting, Action Undo)> applied)
    {
        var failures = new StringBuilder();
        foreach (var (setting, undo) in applied)
        {
            try
            {
                undo();
            }
            catch (SettingException error)
            {
                log.SettingNotSetBack(setting.Name, error.Message);
                failures.Append($" The change to '{setting.Name}' could not be rolled back: {error.Message}");
            }
        }

        return failures.ToString();
    }

    private static void RejectUnknown(CommandContext context, int name)
    {
        if (UnsupportedSettings.GetUnsupportedReason(Encoding.UTF8.GetString(context[name])) is { } reason)
        {
            Reject(context, Encoding.UTF8.GetString(context[name]), reason);
        }
        else
        {
            context.Fail($"ERR Unknown option or number of arguments for CONFIG SET - '{Errors.Quote(context[name])}'");
        }
    }

    private static void Reject(CommandContext context, Setting setting, string error) => Reject(context, setting.Name, error);

    private static void Reject(CommandContext context, string name, string error) =>
        context.Fail(Encoding.UTF8.GetBytes($"ERR CONFIG SET failed (possibly related to argument '{name}') - {error}"));

    private void ResetStatistics(CommandContext context)
    {
        resetStatistics();
        context.Reply.WriteOk();
    }

    private void Rewrite(CommandContext context)
    {
        if (path is null)
        {
            context.Fail("ERR The server is running without a config file"u8);
            return;
        }

        try
        {
            ConfigurationFile.Rewrite(path, settings);
            context.Reply.WriteOk();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.RewriteFailed(path, error.Message);
            context.Fail(Encoding.UTF8.GetBytes($"ERR Rewriting config file: {error.Message}"));
        }
    }
}
