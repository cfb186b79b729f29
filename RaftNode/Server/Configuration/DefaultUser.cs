using System.Security.Cryptography;

namespace RaftNode.Server.Configuration;

/// <summary>
/// The line <c>user default on nopass ~* &amp;* +@all</c>, which CONFIG REWRITE of Redis 6 and later adds to every redis.conf. It is
/// accepted if it gives all rights to clients with the password. This server has no other users and no restricted rights.
/// </summary>
/// <param name="server">Has the password, which may stand in the line, or beside it as its hash.</param>
internal sealed class DefaultUser(ServerSettings server)
{
    private const char PasswordMark = '>';
    private const char HashMark = '#';

    /// <summary>Rules without which the user may not do everything, each with its other name.</summary>
    private static readonly string[][] Needed = [["on"], ["~*", "allkeys"], ["+@all", "allcommands"]];

    /// <summary>Rules that take nothing away.</summary>
    private static readonly string[] Harmless = ["nopass", "&*", "allchannels", "alldbs", "sanitize-payload", "skip-sanitize-payload"];

    private readonly List<string> _hashes = [];

    /// <summary>Takes the words of the line after its name.</summary>
    /// <returns>Whether the line describes a user with all rights.</returns>
    public bool TryApply(IReadOnlyList<string> words)
    {
        var rules = words.Skip(1).ToArray();
        if (words is not ["default", ..] || !Needed.All(names => names.Intersect(rules).Any()) || !rules.All(IsKnown))
        {
            return false;
        }

        _hashes.Clear();
        _hashes.AddRange(rules.Where(rule => rule[0] == HashMark).Select(rule => rule[1..]));
        if (rules.FirstOrDefault(rule => rule[0] == PasswordMark) is { } password)
        {
            server.Password = password[1..];
        }

        return true;
    }

    /// <summary>Checks that the password is known, since the line may have only its hash.</summary>
    /// <exception cref="SettingException">The password is unknown.</exception>
    public void Check()
    {
        if (_hashes.Count > 0 && !_hashes.Contains(Convert.ToHexStringLower(SHA256.HashData(ByteText.Encode(server.Password)))))
        {
            throw new SettingException("only the hash of the user's password is here: give the password itself by requirepass");
        }
    }

    private static bool IsKnown(string rule) =>
        rule.Length > 0 && (rule[0] is PasswordMark or HashMark || Harmless.Contains(rule) || Needed.Any(names => names.Contains(rule)));
}
