using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;

namespace RaftNode.Backups.Restoring;

/// <summary>
/// Represents a command line that contains <c>--restore LOCATION[/GROUP] [--until TIME | --list]</c> in addition to server settings.
/// </summary>
internal sealed record RestoreOptions(StoreLocation Location, string? Group, long? Until, bool ListOnly, IReadOnlyList<string> Settings)
{
    private const string RestoreOption = "--restore";
    private const string UntilOption = "--until";
    private const string ListOption = "--list";

    public static bool IsSpecified(IEnumerable<string> arguments) => arguments.Any(argument => Is(argument, RestoreOption));

    /// <summary>Parses the restore options and separates them from the server settings.</summary>
    /// <exception cref="BackupException">An option is invalid.</exception>
    public static RestoreOptions Read(IEnumerable<string> arguments)
    {
        var rest = arguments.ToList();
        var location = StoreLocation.Parse(Take(rest, RestoreOption) ?? "")
            ?? throw new BackupException($"{RestoreOption} requires a directory, {StoreLocation.SupportedFormats}");
        long? until = Take(rest, UntilOption) is not { } time ? null : IsoTimestamp.Parse(time) ?? throw new BackupException(
            $"{UntilOption} requires a time with a time zone, such as 2026-12-21T10:00:00Z or 2026-12-21T11:00:00.250+01:00");
        var (lists, text) = (rest.RemoveAll(word => word.Equals(ListOption, StringComparison.OrdinalIgnoreCase)) > 0, location.ToString());
        var group = Path.GetFileName(text).ToLowerInvariant();
        return BackupObject.IsGroupId(group) && StoreLocation.Parse(text[..^group.Length]) is { } above
            ? new RestoreOptions(above, group, until, lists, rest)
            : new RestoreOptions(location, Group: null, until, lists, rest);
    }

    private static bool Is(string argument, string option) =>
        argument.Split('=', ' ')[0].Equals(option, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Removes an option from the list and returns its value. The value can be in the same argument as the option or in the following
    /// arguments.
    /// </summary>
    private static string? Take(List<string> arguments, string option)
    {
        var at = arguments.FindIndex(argument => Is(argument, option));
        if (at < 0)
        {
            return null;
        }

        var count = 1 + arguments.Skip(at + 1).TakeWhile(argument => argument is not ['-', '-', ..]).Count();
        var value = string.Join(' ', arguments.GetRange(at, count))[option.Length..].TrimStart('=', ' ');
        arguments.RemoveRange(at, count);
        return arguments.Exists(argument => Is(argument, option)) ? throw new BackupException($"{option} was specified twice") : value;
    }
}
