using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>Implements active expiration, which incrementally removes expired keys and hash fields that no command accesses.</summary>
internal sealed class ExpiryCycle(IReadOnlyList<Keyspace> databases)
{
    /// <summary>The approximate number of keys to check in one step. A step takes a few microseconds.</summary>
    private const int KeysPerStep = 20;

    /// <summary>
    /// The threshold for repeating a step. If more than 1 in this many checked keys had expired, another step runs immediately.
    /// </summary>
    private const int StaleThresholdDivisor = 10;

    /// <summary>The approximate number of recent steps that the moving average in <see cref="StalePercentage"/> covers.</summary>
    private const int WindowSize = 20;

    /// <summary>The maximum number of expired hash fields to remove from a single key in one step.</summary>
    private const int ElementsPerStep = 64;

    private readonly ulong[] _cursors = new ulong[databases.Count];
    private readonly ulong[] _elementCursors = new ulong[databases.Count];
    private readonly List<Address> _visited = [];
    private int _next;

    /// <summary>Gets the moving average of the percentage of checked keys that had expired.</summary>
    public double StalePercentage { get; private set; }

    /// <summary>Gets or sets a value indicating whether active expiration is enabled.</summary>
    public bool IsEnabled { get; set; } = true;

    /// <summary>
    /// Runs one step of active expiration. The step checks a batch of keys in the next database that has keys with a TTL, and a batch of
    /// hashes in every database that has expiring fields.
    /// </summary>
    /// <returns><see langword="true"/> if enough keys or fields had expired that another step should run immediately.</returns>
    public bool Step() => IsEnabled && (StepElements() | StepKeys());

    private bool StepElements()
    {
        var hasMore = false;
        for (var i = 0; i < databases.Count; i++)
        {
            if (databases[i].FieldTtlKeyCount > 0)
            {
                _visited.Clear();
                do
                {
                    _elementCursors[i] = databases[i].ScanFieldTtlKeys(_elementCursors[i], _visited);
                }
                while (_elementCursors[i] != 0 && _visited.Count < KeysPerStep);

                hasMore |= databases[i].ExpireElements(_visited, ElementsPerStep);
            }
        }

        return hasMore;
    }

    private bool StepKeys()
    {
        for (var i = 0; i < databases.Count; i++)
        {
            var database = databases[_next];
            if (database.ExpiringCount > 0)
            {
                return Step(database);
            }

            _next = (_next + 1) % databases.Count;
        }

        return false;
    }

    private bool Step(Keyspace database)
    {
        _visited.Clear();
        ref var cursor = ref _cursors[_next];
        do
        {
            cursor = database.ScanExpiring(cursor, _visited);
        }
        while (cursor != 0 && _visited.Count < KeysPerStep);

        var expired = database.Expire(_visited);
        if (_visited.Count > 0)
        {
            StalePercentage += (((double)expired / _visited.Count * 100) - StalePercentage) / WindowSize;
        }

        var isAboveThreshold = expired * StaleThresholdDivisor > _visited.Count;
        if (!isAboveThreshold || cursor == 0)
        {
            // Move on to the next database.
            _next = (_next + 1) % databases.Count;
        }

        return isAboveThreshold;
    }
}
