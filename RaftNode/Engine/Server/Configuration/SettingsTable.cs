using System.Net.Sockets;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Holds all settings, indexed by name. The table is used at startup, by CONFIG GET and CONFIG SET, and to generate the documentation.
/// </summary>
internal sealed class SettingsTable
{
    /// <summary>The maximum file mode, which is 777 in octal.</summary>
    private const int MaxMode = 511;

    private const long Megabyte = 1 << 20;

    /// <summary>
    /// The maximum value of <c>busy-wait-microseconds</c>. Polling for longer than one event loop tick would only waste CPU time.
    /// </summary>
    private const long MaxBusyWaitMicroseconds = 100_000;

    private readonly Dictionary<string, Setting> _settings;

    public SettingsTable(ServerConfiguration configuration, IEnumerable<Setting> featureSettings)
    {
        Directives = new Directives(configuration.Server, configuration.Users);
        var (server, store) = (configuration.Server, configuration.Store);
        Setting[] definitions =
        [
            .. featureSettings,
            .. LogSettingDefinitions.Create(configuration.Logs),
            Setting.CreateMultiWord(
                "bind",
                () => string.Join(' ', server.Bind),
                words => words is [""] ? [] : ParseAddresses(words),
                value => Rebind(server, value, server.Port, "Failed to bind to specified addresses.")) with
            {
                Phase = SettingPhase.SideEffect,
            },
            Setting.Number(
                "busy-wait-microseconds",
                () => server.BusyWaitMicroseconds,
                value => server.BusyWaitMicroseconds = (int)value,
                0,
                MaxBusyWaitMicroseconds),
            Setting.CreateMultiWord("client-output-buffer-limit", server.OutputLimits.ToString, ParseOutputLimits, server.OutputLimits.Set),
            Setting.Memory("client-query-buffer-limit", () => server.MaxQueryBytes, value => server.MaxQueryBytes = value, Megabyte),
            Setting.Number("databases", () => server.Databases, value => server.Databases = (int)value, 1, int.MaxValue) with
            {
                IsImmutable = true,
            },
            Access("enable-debug-command", () => server.DebugAccess, value => server.DebugAccess = value),
            Access("enable-protected-configs", () => server.ProtectedSettings, value => server.ProtectedSettings = value),
            Limit("hash-max-listpack-entries", () => store.HashMaxListpackEntries, value => store.HashMaxListpackEntries = value),
            Limit("hash-max-listpack-value", () => store.HashMaxListpackValue, value => store.HashMaxListpackValue = value),
            Setting.CreateMultiWord(
                "http-bind", () => string.Join(' ', configuration.Http.Bind), ParseAddresses, value => configuration.Http.Bind = value) with
            {
                IsImmutable = true,
            },
            Setting.Number(
                "http-port", () => configuration.Http.Port, value => configuration.Http.Port = (int)value, 0, ushort.MaxValue) with
            {
                IsImmutable = true,
            },
            Setting.Memory("hll-sparse-max-bytes", () => store.HllSparseMaxBytes, value => store.HllSparseMaxBytes = ClampToInt(value)),
            Setting.Number(
                "list-max-listpack-size",
                () => store.ListMaxListpackSize,
                value => store.ListMaxListpackSize = (int)value,
                int.MinValue,
                int.MaxValue),
            Setting.Number("maxclients", () => server.MaxClients, value => server.MaxClients = value, 1, uint.MaxValue),
            Setting.Number(
                "port",
                () => server.Port,
                value => Rebind(server, server.Bind, (int)value, "Unable to listen on this port. Check server logs."),
                0,
                ushort.MaxValue) with
            {
                Phase = SettingPhase.SideEffect,
            },
            Setting.Memory(
                "proto-max-bulk-len",
                () => store.MaxStringBytes,
                value => SetMaxStringBytes(server, store, (int)value),
                Megabyte,
                StoreSettings.StringBytesLimit),
            Setting.Flag("protected-mode", () => server.IsProtected, value => server.IsProtected = value),
            Setting.Flag("require-credentials", () => server.RequiresCredentials, value => server.RequiresCredentials = value) with
            {
                IsImmutable = true,
            },
            Setting.Number(
                "stream-idmp-duration", () => store.Producers.Seconds, value => store.Producers = store.Producers with { Seconds = value },
                1, ProducerLimits.MaxSeconds),
            Setting.Number(
                "stream-idmp-maxsize", () => store.Producers.Size, value => store.Producers = store.Producers with { Size = value },
                1, ProducerLimits.MaxSize),
            Setting.Memory("stream-node-max-bytes", () => store.StreamNodeMaxBytes, value => store.StreamNodeMaxBytes = value),
            Setting.Number(
                "stream-node-max-entries", () => store.StreamNodeMaxEntries, value => store.StreamNodeMaxEntries = value, 0, long.MaxValue),
            Limit("set-max-intset-entries", () => store.SetMaxIntsetEntries, value => store.SetMaxIntsetEntries = value),
            Setting.Number("tcp-backlog", () => server.Backlog, value => server.Backlog = (int)value, 0, int.MaxValue) with
            {
                IsImmutable = true,
            },
            Setting.Number("tcp-keepalive", () => server.KeepAliveSeconds, value => server.KeepAliveSeconds = (int)value, 0, int.MaxValue),
            Setting.Number("timeout", () => server.IdleSeconds, value => server.IdleSeconds = (int)value, 0, int.MaxValue),
            Setting.Text("unixsocket", () => server.UnixSocket, value => server.UnixSocket = value) with { IsImmutable = true },
            Setting.Create(
                "unixsocketperm", () => FormatOctal(server.UnixSocketMode), ParseMode, value => server.UnixSocketMode = value) with
            {
                IsImmutable = true,
            },
            Limit("zset-max-listpack-entries", () => store.ZsetMaxListpackEntries, value => store.ZsetMaxListpackEntries = value),
            Limit("zset-max-listpack-value", () => store.ZsetMaxListpackValue, value => store.ZsetMaxListpackValue = value),
        ];
        var aliases =
            from definition in definitions
            let former = SettingAliases.GetListedAlias(definition.Name)
            where former is not null
            select definition with { Name = former, AliasOf = definition.Name };
        _settings = definitions.Concat(aliases).ToDictionary(setting => setting.Name, StringComparer.OrdinalIgnoreCase);
    }

    public IReadOnlyCollection<Setting> All => _settings.Values;

    public Setting? Find(string name) => _settings.GetValueOrDefault(SettingAliases.Resolve(name));

    /// <summary>Gets the handler for the redis.conf directives that aren't settings.</summary>
    public Directives Directives { get; }

    /// <summary>Applies a line of redis.conf.</summary>
    /// <param name="line">The line to apply.</param>
    /// <param name="isFromFile">Whether the line comes from a file, which might have been written for a newer Redis version.</param>
    /// <returns>The name of the ignored setting or value and the reason, or null if the line was applied as written.</returns>
    /// <exception cref="SettingException">The setting is unknown, or the value is invalid.</exception>
    public (string Name, string Reason)? Apply(string line, bool isFromFile = false)
    {
        var words = ConfigurationLine.Split(line);
        if (words.Count == 0)
        {
            return null;
        }

        IReadOnlyList<string> values = [.. words.Skip(1)];
        if (Find(words[0]) is not { } setting)
        {
            var names = All.Select(static definition => definition.Name);
            return Directives.TryApply(words[0], values, isFromFile)
                ? null
                : (ConfigurationLine.GetDisplayName(line), UnknownSettings.GetIgnoreReason(words[0], values, names, isFromFile));
        }

        if (values is [var newer] && FallbackValues.FindClosest(setting.Name, newer) is var (nearest, reason))
        {
            setting.Parse(nearest)();
            return ($"{setting.Name} {newer}", $"{reason}, so '{nearest}' is used instead");
        }

        var set = values is [var only] ? setting.Parse(only) : setting.ParseWords(values);
        set();
        return null;
    }

    /// <summary>Creates an access level setting that can only be set at startup.</summary>
    private static Setting Access(string name, Func<ProtectedAccess> read, Action<ProtectedAccess> write) => Setting.Choice(
        name,
        [("no", ProtectedAccess.No), ("yes", ProtectedAccess.Yes), ("local", ProtectedAccess.Local)],
        read,
        write) with { IsImmutable = true };

    /// <summary>Clamps a limit to <see cref="int.MaxValue"/>. A larger limit has no effect, because no array can be that long.</summary>
    private static int ClampToInt(long value) => (int)Math.Min(value, int.MaxValue);

    private static Setting Limit(string name, Func<long> read, Action<int> write) =>
        Setting.Number(name, read, value => write(ClampToInt(value)), 0, long.MaxValue);

    private static void SetMaxStringBytes(ServerSettings server, StoreSettings store, int bytes)
    {
        store.MaxStringBytes = bytes;
        server.RequestLimits = server.RequestLimits with { MaxBulkBytes = bytes };
    }

    private static void Rebind(ServerSettings server, IReadOnlyList<BindAddress> addresses, int port, string error)
    {
        try
        {
            server.Rebind(addresses, port);
        }
        catch (SocketException)
        {
            throw new SettingException(error);
        }

        (server.Bind, server.Port) = (addresses, port);
    }

    /// <summary>
    /// Parses output buffer limits such as <c>normal 0 0 0 replica 256mb 64mb 60</c>. Client classes that aren't listed keep their limits.
    /// </summary>
    private static IReadOnlyList<(ClientClass Class, OutputLimit Limit)> ParseOutputLimits(IReadOnlyList<string> words)
    {
        if (words.Count == 0 || words.Count % 4 != 0)
        {
            throw new SettingException("Wrong number of arguments in buffer limit configuration.");
        }

        var read = words.Chunk(4).Select(limit => (Class: OutputLimits.ParseClass(limit[0]), Limit: ParseOutputLimit(limit))).ToArray();
        return [.. read.Select(limit =>
            (limit.Class ?? throw new SettingException("Invalid client class specified in buffer limit configuration."), limit.Limit))];
    }

    private static OutputLimit ParseOutputLimit(string[] words) =>
        MemorySize.TryParse(words[1], out var hard) && MemorySize.TryParse(words[2], out var soft)
            && int.TryParse(words[3], out var seconds) && seconds >= 0
            ? new OutputLimit(hard, soft, seconds)
            : throw new SettingException("Error in hard, soft or soft_seconds setting in buffer limit configuration.");

    private static string FormatOctal(UnixFileMode? mode) => mode is { } value ? Convert.ToString((int)value, 8) : "0";

    private static UnixFileMode? ParseMode(string text)
    {
        try
        {
            var mode = Convert.ToInt32(text, 8);
            return mode is >= 0 and <= MaxMode
                ? (UnixFileMode)mode
                : throw new SettingException("argument must be between 0 and 777 inclusive");
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentException)
        {
            throw new SettingException("argument couldn't be parsed as an octal number");
        }
    }

    private static IReadOnlyList<BindAddress> ParseAddresses(IReadOnlyList<string> words) =>
        [.. words.Select(word => BindAddress.Parse(word)
            ?? throw new SettingException($"'{word}' is not an IP address or a resolvable host name"))];
}
