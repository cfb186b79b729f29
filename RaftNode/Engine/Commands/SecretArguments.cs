using System.Text;
using RaftNode.Commands.Keys;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Finds the arguments that MONITOR and SLOWLOG must not show.</summary>
internal static class SecretArguments
{
    /// <summary>The position of the command in <c>RAFT.ONCE session sequence acknowledged command ...</c>.</summary>
    private const int Inner = 4;

    /// <summary>Returns the positions that a command has marked, or all arguments of ACL rules and wrapped secrets.</summary>
    /// <remarks>Such a command cannot mark its own secrets: it does not run when it is forwarded, refused or repeated.</remarks>
    public static IReadOnlyList<int> Of(in RespRequest request, IReadOnlyList<int> marked) =>
        request.Count > Inner && Ascii.EqualsIgnoreCase(request[0], "RAFT.ONCE"u8) && MayCarryPassword(request[Inner])
            ? [.. Enumerable.Range(Inner + 1, request.Count - Inner - 1)]
            : HasRules(request) ? [.. Enumerable.Range(2, request.Count - 2)]
            : request.Count > MigrateRequest.FirstOption && Ascii.EqualsIgnoreCase(request[0], "MIGRATE"u8) ? OfMigrate(request)
            : marked;

    /// <summary>All options of an invalid request are hidden, because a misspelled AUTH may be followed by a password.</summary>
    private static int[] OfMigrate(in RespRequest request) => new MigrateRequest(request) is { Error: null } migrate
        ? [.. migrate.Secrets]
        : [.. Enumerable.Range(MigrateRequest.FirstOption, request.Count - MigrateRequest.FirstOption)];

    /// <summary>The request of ACL DRYRUN may be one with a password.</summary>
    private static bool HasRules(in RespRequest request) => request.Count > 2 && Ascii.EqualsIgnoreCase(request[0], "ACL"u8)
        && (Ascii.EqualsIgnoreCase(request[1], "SETUSER"u8) || Ascii.EqualsIgnoreCase(request[1], "DRYRUN"u8));

    private static bool MayCarryPassword(ReadOnlySpan<byte> command) =>
        Encoding.Latin1.GetString(command).ToUpperInvariant() is "ACL" or "AUTH" or "CONFIG" or "HELLO" or "MIGRATE";
}
