namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Describes a link or an operation to visit, and how long an earlier attempt waited for it.</summary>
internal sealed record Destination(string Target, ApiOperation? Operation, int Depth, TimeSpan Waited = default);

/// <summary>Holds the links and operations of a site that haven't been visited. It prefers the routes that it has seen least.</summary>
internal sealed class Frontier
{
    /// <summary>The maximum number of links that lead from a starting point to a page.</summary>
    public const int MaxDepth = 5;

    private const int MaxTargetLength = 1000;

    /// <summary>The maximum number of links that differ only in their IDs and queries.</summary>
    private const int MaxPerShape = 2;

    private readonly PriorityQueue<Destination, (int Rank, int Order)> _queue = new();
    private readonly HashSet<string> _seen = [];
    private readonly Dictionary<string, int> _counts = [];

    public bool IsEmpty => _queue.Count == 0;

    /// <summary>Gets a value indicating whether a link was dropped because of <see cref="MaxDepth"/>.</summary>
    public bool IsTooDeep { get; private set; }

    public void Add(string target, int depth)
    {
        if (target.Length > MaxTargetLength || Targets.IsStaticFile(target) || !_seen.Add(target)
            || Count($"shape {Targets.GetShape(target)}") > MaxPerShape)
        {
            return;
        }

        IsTooDeep |= depth > MaxDepth;
        if (depth <= MaxDepth)
        {
            // Links such as /blog/first and /blog/second probably share a route, so the later ones wait for other parts of the site.
            var path = Targets.GetShape(target);
            var siblings = path.LastIndexOf('/') is > 0 and var end ? Count($"parent {path[..end]}") - 1 : 0;
            _queue.Enqueue(new(target, null, depth), (depth + siblings, _seen.Count));
        }
    }

    /// <summary>Adds an operation. Those with parameters come later, so that they can use the values in earlier responses.</summary>
    public void Add(ApiOperation operation)
    {
        if (_seen.Add(operation.Route))
        {
            _queue.Enqueue(new(operation.Route, operation, 0), (1 + operation.Parameters.Count(one => one.IsInPath), _seen.Count));
        }
    }

    public void AddFirst(Destination destination) => _queue.Enqueue(destination, (-1, 0));

    public Destination Take() => _queue.Dequeue();

    private int Count(string key) => _counts[key] = _counts.GetValueOrDefault(key) + 1;
}
