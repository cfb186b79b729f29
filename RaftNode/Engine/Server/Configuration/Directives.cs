namespace RaftNode.Server.Configuration;

/// <summary>Handles the redis.conf directives that aren't settings. CONFIG GET and CONFIG SET can't access them.</summary>
internal sealed class Directives(ServerSettings server, UserSettings users)
{
    /// <summary>Gets or sets the function that returns the <c>user</c> lines for CONFIG REWRITE.</summary>
    public Func<IEnumerable<string>> UserLines { get; set; } = static () => [];

    public static bool IsUser(string name) => name.Equals("user", StringComparison.OrdinalIgnoreCase);

    /// <summary>Applies a line if it is a directive.</summary>
    /// <returns><see langword="true"/> if the line is a directive.</returns>
    /// <exception cref="SettingException">The directive can't be applied.</exception>
    public bool TryApply(string name, IReadOnlyList<string> words, bool isFromFile)
    {
        if (name.Equals("rename-command", StringComparison.OrdinalIgnoreCase))
        {
            Rename(words);
            return true;
        }

        if (IsUser(name))
        {
            users.Add(words, isFromFile, server);
            return true;
        }

        return false;
    }

    private void Rename(IReadOnlyList<string> words)
    {
        if (words is not [var command, ""])
        {
            throw new SettingException(
                "renaming commands is not supported. To disable a command, use an empty string (\"\") as the new name");
        }

        server.RemovedCommands.Add(command);
    }
}
