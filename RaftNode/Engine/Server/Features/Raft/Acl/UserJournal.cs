using System.Globalization;
using RaftNode.Acl;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>Reads and writes the format of the committed users file, which consists of a header followed by batches.</summary>
/// <remarks>
/// A batch has a <see cref="UserChange.Line"/> or <c>forgotten name</c> line for each changed user, and ends with <c>commit term index
/// checksum</c>. The first batch contains all users.
/// </remarks>
internal static class UserJournal
{
    private const string Header = "raftnode-users 2";
    private const string Forgotten = "forgotten ";
    private const string Commit = "commit ";

    public static string FormatFile(UserChanges users, LogPosition position) => $"{Header}\n{FormatBatch(users, users.Names, position)}";

    public static string FormatBatch(UserChanges users, IEnumerable<string> names, LogPosition position)
    {
        string[] lines = [.. names.Select(name => users.Find(name)?.Line ?? Forgotten + name)];
        return string.Join('\n', [.. lines, FormatCommitLine(lines, position)]);
    }

    /// <summary>
    /// Reads the ACL users and their log position. The position is null for a version 1 file. A partially written last batch is ignored.
    /// </summary>
    /// <exception cref="RuleException">The text is corrupt or uses a newer format version.</exception>
    public static (UserChanges Users, LogPosition? Position) Parse(string text)
    {
        if (text.Split('\n') is not [Header, .. var lines])
        {
            return (UserChanges.Parse(text), null);
        }

        var (users, position) = (UserChanges.None, (LogPosition?)null);
        for (var start = 0; Array.FindIndex(lines, start, IsCommit) is >= 0 and var end; start = end + 1)
        {
            if (VerifyBatch(lines[start..end], lines[end]) is { } verified)
            {
                (users, position) = (lines[start..end].Aggregate(users, Apply), verified);
            }
            else if (end < lines.Length - 1)
            {
                // Each batch is fsynced before the next one is written, so only the last batch can be torn by a crash.
                throw new RuleException($"Checksum mismatch on line {end + 2}");
            }
        }

        return position is null ? throw new RuleException("The first batch of users is incomplete") : (users, position);
    }

    private static bool IsCommit(string line) => line.StartsWith(Commit, StringComparison.Ordinal);

    private static UserChanges Apply(UserChanges users, string line) => line.StartsWith(Forgotten, StringComparison.Ordinal)
        ? users.Without(line[Forgotten.Length..])
        : users.With([UserChange.Parse(line)]);

    private static LogPosition? VerifyBatch(string[] lines, string commit) =>
        commit.Split(' ') is [_, var termText, var indexText, _]
        && long.TryParse(termText, CultureInfo.InvariantCulture, out var term)
        && long.TryParse(indexText, CultureInfo.InvariantCulture, out var index)
        && commit == FormatCommitLine(lines, new LogPosition(term, index))
            ? new LogPosition(term, index)
            : null;

    private static string FormatCommitLine(string[] lines, LogPosition position)
    {
        var start = string.Create(CultureInfo.InvariantCulture, $"{Commit}{position.Term} {position.Index}");
        return $"{start} {Crc32C.Append(0, AclText.Encode(string.Join('\n', [.. lines, start]))):x8}";
    }
}
