namespace RaftNode.Server.Configuration;

/// <summary>Lines of redis.conf that are no settings: CONFIG neither shows nor changes them.</summary>
/// <param name="server">The settings that the lines change.</param>
internal sealed class Directives(ServerSettings server)
{
    private readonly DefaultUser _user = new(server);

    /// <summary>Applies a line if it is a directive.</summary>
    /// <returns>Whether the line is a directive.</returns>
    /// <exception cref="SettingException">The directive cannot be applied.</exception>
    public bool TryApply(string name, IReadOnlyList<string> words)
    {
        if (name.Equals("rename-command", StringComparison.OrdinalIgnoreCase))
        {
            Rename(words);
            return true;
        }

        return name.Equals("user", StringComparison.OrdinalIgnoreCase) && _user.TryApply(words);
    }

    /// <summary>Checks that the lines are consistent.</summary>
    /// <exception cref="SettingException">The lines contradict each other.</exception>
    public void Check() => _user.Check();

    private void Rename(IReadOnlyList<string> words)
    {
        if (words is not [var command, ""])
        {
            throw new SettingException(
                "commands keep their names here, and what is to be hidden would not be. An empty new name (\"\") removes a command");
        }

        server.RemovedCommands.Add(command);
    }
}
