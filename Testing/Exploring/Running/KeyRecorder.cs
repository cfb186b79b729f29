using System.Text;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Records which steps of a race use each key, and what happens to the key's expiration.</summary>
internal sealed class KeyRecorder(SteppedServer server)
{
    /// <summary>The length up to which replies are compared exactly. Longer ones can contain IDs, so only their pattern counts.</summary>
    private const int MaxExactBytes = 8;

    /// <summary>The length above which only the type of a reply is compared.</summary>
    private const int MaxComparedBytes = 64;

    private readonly Dictionary<string, KeyRecord> _keys = new(StringComparer.Ordinal);

    /// <summary>The hash of each actor's commands and replies so far. It's null after an access, whose result is unknown.</summary>
    private readonly Dictionary<int, int?> _histories = [];

    public IReadOnlyCollection<KeyRecord> Keys => _keys.Values;

    public void Start()
    {
        foreach (var (key, expiresAt) in server.ListKeys())
        {
            var record = Observe(key);
            (record.IsMeantToStay, record.IsMeantToExpire) = (expiresAt == 0, expiresAt > 0);
        }
    }

    /// <summary>Records a step. An actor that has received the same replies sends the same command, which identifies the keys.</summary>
    public void Add(Step step)
    {
        var actor = step.Choice.Actor;
        var history = _histories.GetValueOrDefault(actor, actor);
        if (step.Request is not { } request)
        {
            _histories[actor] = step.IsAccess ? null : history;
            return;
        }

        var id = HashCode.Combine(history, request.Name, request.Arguments.Length);
        _histories[actor] = history is null
            ? null
            : HashCode.Combine(id, Summarize(step.Reply), step.Choice.Fault & ExplorerFaults.Default);
        foreach (var (index, name) in step.Keys.Select(key => $"{key}").Union(step.Footprint.Writes).Index())
        {
            Get(name).Steps.UnionWith(history is null ? [] : [HashCode.Combine(id, index)]);
        }

        var hasRun = step.Choice.Fault is not (ExplorerFaults.DropRequest or ExplorerFaults.ErrorReply);
        foreach (var key in step.Keys)
        {
            var record = Observe(key);
            record.IsMeantToStay |= hasRun && request.Queued.Prepend(request).Any(one => one.Name == "PERSIST");
            record.IsMeantToExpire |= !hasRun && request.Name is "EXPIRE" or "PEXPIRE" or "EXPIREAT" or "PEXPIREAT";
        }
    }

    /// <summary>Records the state after the race.</summary>
    /// <param name="awaited">The keys that an actor is still polling.</param>
    public void End(IEnumerable<string> awaited)
    {
        awaited.ToList().ForEach(name => Get(name).IsAwaited = true);
        foreach (var (key, expiresAt) in server.ListKeys())
        {
            Observe(key).IsPermanent = expiresAt == 0;
        }
    }

    private static string Summarize(byte[] reply) => reply.Length switch
    {
        <= MaxExactBytes => Encoding.Latin1.GetString(reply),
        <= MaxComparedBytes => Text.GetPattern(Encoding.Latin1.GetString(reply)),
        _ => $"{(char)reply[0]}",
    };

    private KeyRecord Observe(Key key)
    {
        var (record, expiresAt) = (Get($"{key}"), server.GetExpiration(key));
        record.HasExisted |= expiresAt is not null;
        record.HadExpiration |= expiresAt > 0;
        return record;
    }

    private KeyRecord Get(string name) => _keys.TryGetValue(name, out var record) ? record : _keys[name] = new(name);
}
