using System.Globalization;

namespace RedisLib.Tests.Modes.Cluster;

/// <summary>Holds the state of one node of a <see cref="SimulatedCluster"/>. A replica shares the data of its master.</summary>
internal sealed class SimulatedNode(int number, IReadOnlyDictionary<string, string> file)
{
    public const long BaseBytes = 1 << 20;

    public RedisEndpoint Endpoint { get; } = new("127.0.0.1", 7000 + number);

    public string Id { get; } = $"n{number}";

    public long Epoch { get; set; } = number;

    public SimulatedNode? Master { get; set; }

    /// <summary>Gets or sets the time at which a crashed node is back, or null if the node is up.</summary>
    public TimeSpan? DownUntil { get; set; }

    public int Restarts { get; set; }

    public Dictionary<string, string> File { get; } = new(file);

    public Dictionary<string, string> Settings { get; set; } = new(file);

    public Dictionary<int, SimulatedNode> Importing { get; } = [];

    public Dictionary<int, SimulatedNode> Migrating { get; } = [];

    public Dataset Data { get => Master?.Data ?? field; set; } = new();

    public long Evicted { get; private set; }

    public long Used => BaseBytes + Data.Bytes;

    public bool IsFull => GetNumber("maxmemory") is > 0 and var limit && Used > limit;

    public long GetNumber(string setting) => long.Parse(Settings[setting], CultureInfo.InvariantCulture);

    /// <summary>Evicts keys as a server does before each command.</summary>
    public void Evict()
    {
        for (; Master is null && IsFull && Settings["maxmemory-policy"] != "noeviction"; Evicted++)
        {
            var (slot, keys) = Data.Slots.First(one => one.Value.Count > 0);
            Data.Remove(slot, keys.Keys.First());
        }
    }

    internal sealed class Dataset
    {
        /// <summary>Gets the keys of each slot and their sizes. A key's name starts with its slot and a colon.</summary>
        public Dictionary<int, Dictionary<string, long>> Slots { get; } = [];

        public Dictionary<string, string> Libraries { get; } = [];

        public long Bytes { get; private set; }

        public int Count { get; private set; }

        public static int GetSlot(string key) => int.Parse(key.AsSpan(0, key.IndexOf(':')), CultureInfo.InvariantCulture);

        public Dictionary<string, long> In(int slot) => Slots.GetValueOrDefault(slot) ?? [];

        public void Add(string key, long bytes)
        {
            var slot = GetSlot(key);
            Remove(slot, key);
            Slots.TryAdd(slot, []);
            Slots[slot][key] = bytes;
            (Bytes, Count) = (Bytes + bytes, Count + 1);
        }

        public void Remove(int slot, string key)
        {
            if (Slots.TryGetValue(slot, out var keys) && keys.Remove(key, out var bytes))
            {
                (Bytes, Count) = (Bytes - bytes, Count - 1);
            }
        }
    }
}
