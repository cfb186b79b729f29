using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RaftNode.Store.Numbers;

namespace RaftNode.Server.Features.Clients;

/// <summary>
/// Parses and applies the filters of CLIENT KILL and CLIENT LIST. A client must match all filters. See
/// https://valkey.io/commands/client-kill/
/// </summary>
/// <param name="sessions">The clients to filter.</param>
/// <param name="users">The ACL users, for the USER filter.</param>
/// <param name="tracking">The client tracking state, for the FLAGS filter.</param>
/// <param name="context">The command whose arguments contain the filters.</param>
/// <param name="isKill">Whether the command is CLIENT KILL, which skips the caller by default.</param>
internal sealed class ClientFilter(SessionTable sessions, UserTable users, KeyTracking tracking, CommandContext context, bool isKill)
{
    private const string Not = "NOT-";

    /// <summary>The client flags that the FLAGS filter accepts. These are the flags that Valkey's CLIENT LIST can show.</summary>
    private const string KnownFlags = "OSMPxbtRBdcuAUreTIiEN";

    private static readonly string[] Negatable =
        ["ID", "TYPE", "USER", "ADDR", "LADDR", "NAME", "FLAGS", "LIB-NAME", "LIB-VER", "DB", "CAPA", "IP"];

    private static readonly HashSet<string> Names = [.. Negatable, .. Negatable.Select(name => Not + name), "SKIPME", "MAXAGE", "IDLE"];

    /// <summary>The predicates, keyed by filter name. If a filter is repeated, the last occurrence wins.</summary>
    private readonly Dictionary<string, Func<Session, bool>> _predicates = [];

    private List<long>? _ids;

    /// <summary>Returns the argument syntax of the filters, for use in a command definition.</summary>
    public static string GetSyntax(string types, string separator) => string.Join(
        separator,
        [
            "[USER username]", "[ADDR ip-port]", "[LADDR ip-port]", "[SKIPME (YES | NO)]", "[MAXAGE maxage:integer]", "[NAME name]",
            "[IDLE idle:integer]", "[FLAGS flags]", "[LIB-NAME lib-name]", "[LIB-VER lib-ver]", "[DB db:integer]", "[CAPA capa]", "[IP ip]",
            $"[NOT-TYPE ({types})]", "[NOT-ID not-client-id:integer...]", "[NOT-USER not-username]", "[NOT-ADDR ip-port]",
            "[NOT-LADDR ip-port]", "[NOT-NAME not-name]", "[NOT-FLAGS not-flags]", "[NOT-LIB-NAME not-lib-name]",
            "[NOT-LIB-VER not-lib-ver]", "[NOT-DB not-db:integer]", "[NOT-CAPA not-capa]", "[NOT-IP not-ip]",
        ]);

    /// <summary>Returns the matching clients, or null after replying with an error.</summary>
    public Session[]? Select()
    {
        _predicates["SKIPME"] = session => !isKill || session != context.Client;
        for (var index = 2; index < context.Count && !context.HasFailed;)
        {
            index = Read(index);
        }

        var candidates = _ids?.Distinct().Select(sessions.Find).OfType<Session>() ?? sessions.All;
        return context.HasFailed ? null : [.. candidates.Where(session => _predicates.Values.All(predicate => predicate(session)))];
    }

    private static string GetIp(string address) => address[..Math.Max(0, address.LastIndexOf(':'))].Trim('[', ']');

    private string GetName(int index) => Errors.Quote(context[index]).ToUpperInvariant();

    /// <summary>Parses one filter and returns the argument index of the next filter.</summary>
    private int Read(int index)
    {
        var (name, next) = (GetName(index), index + 2);
        if (next > context.Count || !Names.Contains(name))
        {
            context.Fail(Errors.Syntax);
            return next;
        }

        var isNegated = name.StartsWith(Not, StringComparison.Ordinal);
        if (name == "ID")
        {
            _ids = ReadIds(index + 1, out next);
        }
        else if (name == "NOT-ID")
        {
            var excluded = ReadIds(index + 1, out next).ToHashSet();
            _predicates[name] = session => !excluded.Contains(session.Id);
        }
        else if (CreatePredicate(name, isNegated, index + 1) is { } predicate)
        {
            _predicates[name] = session => predicate(session) != isNegated;
        }

        return next;
    }

    /// <summary>Parses one or more client IDs, starting at the argument index <paramref name="first"/>.</summary>
    private List<long> ReadIds(int first, out int next)
    {
        var ids = new List<long>();
        for (next = first; next < context.Count && (next == first || IsAnotherId(next)); next++)
        {
            if (!IntegerText.TryParse(context[next], out var id) || (isKill && id < 1))
            {
                context.Fail(isKill ? "ERR client-id should be greater than 0"u8 : "ERR Invalid client ID"u8);
                break;
            }

            ids.Add(id);
        }

        return ids;
    }

    /// <summary>
    /// Returns whether the argument at the given index continues a list of client IDs. As in Redis 7.0, an unknown argument after an ID is
    /// a syntax error for CLIENT KILL and an invalid ID for CLIENT LIST.
    /// </summary>
    private bool IsAnotherId(int index) => isKill ? IntegerText.TryParse(context[index], out _) : !Names.Contains(GetName(index));

    /// <summary>
    /// Creates the predicate for a filter, ignoring any <c>NOT-</c> prefix. If the filter's value is invalid, replies with an error and
    /// returns null.
    /// </summary>
    private Func<Session, bool>? CreatePredicate(string name, bool isNegated, int index)
    {
        var value = Errors.Quote(context[index]);
        var label = isNegated ? name : "provided";
        return (isNegated ? name[Not.Length..] : name) switch
        {
            "ADDR" => session => session.Socket.RemoteAddress == value,
            "LADDR" => session => session.Socket.LocalAddress == value,
            "IP" => session => GetIp(session.Socket.RemoteAddress) == value,
            "NAME" => session => session.Name == value,
            "LIB-NAME" => session => session.GetState<ClientOptions>().LibraryName == value,
            "LIB-VER" => session => session.GetState<ClientOptions>().LibraryVersion == value,
            "TYPE" => ClientKinds.TryRead(context, index, out var kind) ? session => ClientKinds.GetKind(session) == kind : null,
            "USER" => users.Find(AclText.Decode(context[index])) is { } user
                ? session => session.User.Name == user.Name
                : Fail($"ERR No such user '{value}'"),
            "FLAGS" => value.All(KnownFlags.Contains)
                ? session => value.All(ClientInfoFormatter.GetFlags(session, tracking.Find(session)).Contains)
                : Fail($"ERR Unknown flags found in the {label} filter: {value}"),
            "CAPA" => value.All(ClientOptions.RedirectCapability.Contains)
                ? session => value.All(session.GetState<ClientOptions>().Capabilities.Contains)
                : Fail($"ERR Unknown capa found in the {label} filter: {value}"),
            "DB" => CreateDatabasePredicate(name, index),
            "MAXAGE" => CreateAgePredicate("maxage", index, static session => session.ConnectedAt),
            "IDLE" => CreateAgePredicate("idle", index, static session => session.ActiveAt),
            _ when context.Is(index, "YES"u8) => session => session != context.Client,
            _ => context.Is(index, "NO"u8) ? static _ => true : Fail("ERR syntax error"),
        };
    }

    private Func<Session, bool>? CreateDatabasePredicate(string name, int index) =>
        !IntegerText.TryParse(context[index], out var number) ? Fail($"ERR {name} is not an integer or out of range")
        : number < 0 || number >= context.Databases.Count ? Fail($"ERR {name} number should be between 0 and {context.Databases.Count - 1}")
        : session => session.Database == number;

    private Func<Session, bool>? CreateAgePredicate(string name, int index, Func<Session, long> since) =>
        !IntegerText.TryParse(context[index], out var seconds) ? Fail($"ERR {name} is not an integer or out of range")
        : seconds < 1 ? Fail($"ERR {name} should be greater than 0")
        : session => (context.Now - since(session)) / 1000 >= seconds;

    private Func<Session, bool>? Fail(string error)
    {
        context.Fail(error);
        return null;
    }
}
