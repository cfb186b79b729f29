using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Network.Protocol;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Describes a request that is waiting for its reply.</summary>
/// <param name="Name">The uppercase name of the command, or an empty string if the server doesn't know it.</param>
/// <param name="Activity">What the command does for the app, or null for housekeeping such as <c>INFO</c>.</param>
/// <param name="Arguments">The number of arguments.</param>
internal readonly record struct SentCommand(string Name, Activity? Activity, int Arguments)
{
    /// <summary>Gets a value indicating whether the server may hold the reply until data arrives.</summary>
    public bool CanBlock => Name is "BLPOP" or "BRPOP" or "BLMOVE" or "BRPOPLPUSH" or "BLMPOP" or "BZPOPMIN" or "BZPOPMAX" or "BZMPOP"
        or "XREAD" or "XREADGROUP";

    /// <summary>Gets a value indicating whether the command asks for a job or a lock, and gets an empty reply if there is none.</summary>
    public bool IsPoll { get; init; }

    /// <summary>Gets the database that the connection used before this command. A <c>SELECT</c> that fails leaves it selected.</summary>
    public int Database { get; init; }

    /// <summary>Gets the <c>IDistributedCache</c> entry that the command reads, or null if there is none.</summary>
    public CacheEntries.Entry? Entry { get; init; }
}

/// <summary>Classifies the requests on one connection by their command and their first key.</summary>
/// <param name="traffic">The traffic of the app that owns the connection.</param>
/// <param name="shapes">The server's commands, keyed by uppercase name with an ordinal comparer.</param>
internal sealed class CommandReader(AppTraffic traffic, Dictionary<string, CommandShape> shapes)
{
    private const int MaxNameLength = 64;

    /// <summary>The number of digits of a script's SHA-1 hash that identify it in reports.</summary>
    private const int HashDigits = 6;

    private string? _library;
    private string? _version;

    /// <summary>Gets or sets the database to which the next command goes.</summary>
    public int Database { get; set; }

    /// <summary>Determines whether a key or channel belongs to a client's own coordination, such as StackExchange.Redis's.</summary>
    public static bool IsHousekeeping(ReadOnlySpan<byte> name) => name.IndexOf("__Booksleeve_"u8) >= 0 || IsResilienceProbe(name);

    public SentCommand Read(ReadOnlySpan<byte> request)
    {
        var arguments = new RespStrings(request);
        var word = RespRequests.ReadName(ref arguments);

        Span<char> upper = stackalloc char[MaxNameLength];
        Ascii.ToUpper(word, upper, out var length);
        var (count, database) = (arguments.Remaining, Database);
        if (!shapes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(upper[..length], out var name, out var shape))
        {
            return new(string.Empty, Activity: null, count);
        }

        var activity = Classify(name, shape, arguments);
        var entry = activity?.Signal.Pattern is { } pattern ? traffic.Entries.OnRequest(name, pattern, arguments) : null;
        return new(name, activity, count) { IsPoll = ReadPoll(name, arguments), Database = database, Entry = entry };
    }

    private static bool IsResilienceProbe(ReadOnlySpan<byte> key) => key.EndsWith("redis-resilience-probe"u8);

    /// <summary>Advances past a keyword. Returns false if the arguments don't contain it.</summary>
    private static bool TrySkipTo(ReadOnlySpan<byte> keyword, ref RespStrings arguments)
    {
        while (arguments.Remaining > 0)
        {
            if (Ascii.EqualsIgnoreCase(arguments.Next(), keyword))
            {
                return true;
            }
        }

        return false;
    }

    [SuppressMessage("Security", "CA5350", Justification = "Redis identifies scripts by their SHA-1 hash.")]
    private static string Hash(ReadOnlySpan<byte> script) => Convert.ToHexStringLower(SHA1.HashData(script), 0, HashDigits / 2);

    private Activity? Classify(string name, CommandShape shape, RespStrings arguments)
    {
        var kind = shape.Access == CommandAccess.Read ? SignalKind.Read : SignalKind.Write;
        switch (name)
        {
            case "PING":
                return traffic.GetActivity(SignalKind.Heartbeat, name, pattern: null);
            case "SELECT" or "RESET":
                Database = Utf8Parser.TryParse(arguments.Next(), out int database, out _) ? database : 0;
                return null;
            case "CLIENT" or "HELLO":
                ReadIdentity(arguments);
                return null;
            case "EVAL" or "EVAL_RO" or "EVALSHA" or "EVALSHA_RO" or "FCALL" or "FCALL_RO":
                // A client switches between EVAL and EVALSHA, so both get the script's name.
                var script = arguments.Next();
                var title = name[0] == 'F' ? $"function {traffic.Patterns.Get(script)}"
                    : !name.Contains("SHA", StringComparison.Ordinal) ? $"script {Hash(script)}"
                    : $"script {AppTraffic.GetText(script[..Math.Min(script.Length, HashDigits)]).ToLowerInvariant()}";
                return Get(kind, title, arguments.Next().SequenceEqual("0"u8) ? [] : arguments.Next());
            case "XREAD" or "XREADGROUP":
                var command = name == "XREAD" ? name : $"{name} in the consumer group {traffic.Patterns.Get(arguments.After(1))}";
                TrySkipTo("STREAMS"u8, ref arguments);
                return Get(kind, command, arguments.Next());
            case "BLMPOP" or "BZMPOP":
                return Get(kind, name, arguments.After(2));
            case "PUBLISH" or "SPUBLISH":
                // Channels don't belong to a database.
                return Get(kind, name, arguments.Next(), database: 0);
            default:
                return shape.Access == CommandAccess.None || name == "DBSIZE"
                    ? null
                    : Get(kind, name, shape.FirstKey > 0 ? arguments.After(shape.FirstKey - 1) : []);
        }
    }

    /// <summary>Determines whether a command asks for a job or a lock, and reports any queues that it consumes.</summary>
    private bool ReadPoll(string name, RespStrings arguments)
    {
        switch (name)
        {
            case "LPOP" or "RPOP" or "ZPOPMIN" or "ZPOPMAX" or "BLPOP" or "BRPOP" or "BZPOPMIN" or "BZPOPMAX":
                // A blocking command can have several keys, followed by a timeout.
                do
                {
                    traffic.OnConsuming(QueueKind.Collection, Database, arguments.Next());
                }
                while (arguments.Remaining > 1);
                return true;
            case "LMOVE" or "BLMOVE" or "RPOPLPUSH" or "BRPOPLPUSH":
                traffic.OnConsuming(QueueKind.Collection, Database, arguments.Next());
                traffic.OnConsuming(QueueKind.ProcessingList, Database, arguments.Next());
                return true;
            case "XREADGROUP":
                var group = arguments.After(1);
                for (var keys = TrySkipTo("STREAMS"u8, ref arguments) ? arguments.Remaining / 2 : 0; keys > 0; keys--)
                {
                    traffic.OnConsuming(QueueKind.Stream, Database, arguments.Next(), group);
                }

                return true;
            case "LMPOP" or "ZMPOP" or "BLMPOP" or "BZMPOP":
                traffic.OnConsuming(QueueKind.Collection, Database, arguments.After(name[0] == 'B' ? 2 : 1));
                return true;
            case "SPOP":
                traffic.OnConsuming(QueueKind.Collection, Database, arguments.Next());
                return true;
            case "SET":
                arguments.After(1);
                return TrySkipTo("NX"u8, ref arguments);
            default:
                return name is "XREAD" or "SETNX";
        }
    }

    private Activity? Get(SignalKind kind, string command, ReadOnlySpan<byte> key, int? database = null)
    {
        traffic.Features |= key.IndexOf("__fc:"u8) >= 0 ? AppFeatures.FusionCache : AppFeatures.None;
        traffic.Features |= IsResilienceProbe(key) ? AppFeatures.Resilience : AppFeatures.None;
        if (IsHousekeeping(key))
        {
            return null;
        }

        traffic.OnKeyUsed?.Invoke(Database, key);
        return traffic.GetActivity(kind, command, traffic.Patterns.Get(key), database ?? Database);
    }

    /// <summary>Reads <c>SETNAME name</c>, <c>LIB-NAME name</c> and <c>LIB-VER version</c>, wherever they are in a command.</summary>
    private void ReadIdentity(RespStrings arguments)
    {
        while (arguments.Remaining > 0)
        {
            var option = arguments.Next();
            if (Ascii.EqualsIgnoreCase(option, "SETNAME"u8))
            {
                traffic.OnClientName(arguments.Next());
            }
            else if (Ascii.EqualsIgnoreCase(option, "LIB-NAME"u8))
            {
                _library = AppTraffic.GetText(arguments.Next());
            }
            else if (Ascii.EqualsIgnoreCase(option, "LIB-VER"u8))
            {
                _version = AppTraffic.GetText(arguments.Next());
            }
        }

        if (_library is not null && _version is not null)
        {
            traffic.OnLibrary(_library, _version);
            (_library, _version) = (null, null);
        }
    }
}
