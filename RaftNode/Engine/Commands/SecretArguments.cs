using System.Text;
using RaftNode.Commands.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Finds the arguments that MONITOR and SLOWLOG must redact.</summary>
internal static class SecretArguments
{
    /// <summary>The argument index of the wrapped command in <c>RAFT.ONCE session sequence acknowledged command ...</c>.</summary>
    private const int InnerCommandIndex = 4;

    /// <summary>
    /// Returns the indexes of the arguments to redact. For ACL SETUSER, ACL DRYRUN, MIGRATE, and a RAFT.ONCE whose wrapped command can
    /// contain a password, the indexes are derived from the request. For other commands, the indexes marked by the handler are returned.
    /// </summary>
    /// <remarks>
    /// A handler can't mark secrets when it doesn't run, which happens if the request is forwarded, rejected, or deduplicated.
    /// </remarks>
    public static IReadOnlyList<int> Find(in RespRequest request, IReadOnlyList<int> marked) =>
        request.Count > InnerCommandIndex && Ascii.EqualsIgnoreCase(request[0], "RAFT.ONCE"u8)
            && MayCarryPassword(request[InnerCommandIndex])
            ? [.. Enumerable.Range(InnerCommandIndex + 1, request.Count - InnerCommandIndex - 1)]
            : HasRules(request) ? [.. Enumerable.Range(2, request.Count - 2)]
            : request.Count > MigrateRequest.FirstOption && Ascii.EqualsIgnoreCase(request[0], "MIGRATE"u8) ? FindInMigrate(request)
            : marked;

    /// <summary>
    /// Returns the indexes of the MIGRATE arguments to redact. If the request is invalid, all options are redacted, because a password may
    /// follow a misspelled AUTH.
    /// </summary>
    private static int[] FindInMigrate(in RespRequest request) => new MigrateRequest(request) is { Error: null } migrate
        ? [.. migrate.Secrets]
        : [.. Enumerable.Range(MigrateRequest.FirstOption, request.Count - MigrateRequest.FirstOption)];

    /// <summary>
    /// Returns whether the request is ACL SETUSER or ACL DRYRUN. DRYRUN is included because the command being tested may contain a
    /// password.
    /// </summary>
    private static bool HasRules(in RespRequest request) => request.Count > 2 && Ascii.EqualsIgnoreCase(request[0], "ACL"u8)
        && (Ascii.EqualsIgnoreCase(request[1], "SETUSER"u8) || Ascii.EqualsIgnoreCase(request[1], "DRYRUN"u8));

    private static bool MayCarryPassword(ReadOnlySpan<byte> command) =>
        Encoding.Latin1.GetString(command).ToUpperInvariant() is "ACL" or "AUTH" or "CONFIG" or "HELLO" or "MIGRATE";
}
