using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>Removes expired keys and elements that no command looks up, a few at a time.</summary>
internal sealed class ExpiryCycle(IReadOnlyList<Keyspace> databases)
{
    /// <summary>About so many keys are looked at in one step, which takes some microseconds.</summary>
    private const int KeysInStep = 20;

    /// <summary>The part of expired keys in a step, one in so many, above which the next step is worth its time: there are more.</summary>
    private const int ManyPart = 10;

    /// <summary>The number of the last steps that make the percentage, about.</summary>
    private const int AveragedSteps = 20;

    /// <summary>The number of elements of a key that are removed before others get their turn.</summary>
    private const int ElementsInStep = 64;

    private readonly ulong[] _cursors = new ulong[databases.Count];
    private readonly ulong[] _elementCursors = new ulong[databases.Count];
    private readonly List<Address> _visited = [];
    private int _next;

    /// <summary>The percentage of the keys it looks at that have expired, of late.</summary>
    public double StalePercentage { get; private set; }

    /// <summary>Whether the cycle removes anything.</summary>
    public bool IsOn { get; set; } = true;

    /// <summary>Looks at some keys of the next database that has any that expire, and at some in each whose elements do.</summary>
    /// <returns>Whether many of them had expired, so that another step is due at once.</returns>
    public bool Step() => IsOn && (StepElements() | StepKeys());

    private bool StepElements()
    {
        var hasMore = false;
        for (var i = 0; i < databases.Count; i++)
        {
            if (databases[i].WithTimesCount > 0)
            {
                _visited.Clear();
                do
                {
                    _elementCursors[i] = databases[i].ScanWithTimes(_elementCursors[i], _visited);
                }
                while (_elementCursors[i] != 0 && _visited.Count < KeysInStep);

                hasMore |= databases[i].ExpireElements(_visited, ElementsInStep);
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
        while (cursor != 0 && _visited.Count < KeysInStep);

        var expired = database.Expire(_visited);
        if (_visited.Count > 0)
        {
            StalePercentage += (((double)expired / _visited.Count * 100) - StalePercentage) / AveragedSteps;
        }

        var isMany = expired * ManyPart > _visited.Count;
        if (!isMany || cursor == 0)
        {
            // The others get their turn.
            _next = (_next + 1) % databases.Count;
        }

        return isMany;
    }
}
