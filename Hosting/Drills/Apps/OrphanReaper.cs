using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Kills the child processes that outlive an app's own process, as a container runtime or a service manager does.</summary>
/// <remarks>While they hold the app's output open, Aspire neither reports the exit nor completes a stop command.</remarks>
internal sealed class OrphanReaper(IReadOnlyList<DrilledApp> apps, DrillClock clock)
{
    /// <summary>The seconds that child processes have to exit by themselves.</summary>
    private const double GraceTime = 3;

    /// <summary>The difference to allow between the start times that the orchestrator and the operating system report.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(2);

    /// <summary>The time within which a child can start and lose its parent between two updates, on a busy machine.</summary>
    private static readonly TimeSpan AdoptionTime = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Family> _families = [];
    private readonly HashSet<(string Id, DateTime Created)> _known = [];
    private readonly HashSet<string> _spared = [];
    private string? _orchestrator;

    /// <summary>Tracks each app's child processes, and kills any that are still running after the app exits.</summary>
    public async Task UpdateAsync()
    {
        // Include the apps that are stopping, because a launcher can start a child just before it exits.
        var active = apps.Where(app => app.IsManaged && !app.Resource!.IsContainer()).SelectMany(app => app.Instances.Values)
            .Where(snapshot => snapshot.State?.Text == KnownResourceStates.Running || snapshot.State?.Text == KnownResourceStates.Stopping)
            .ToArray();
        var children = await OwnerLookup.Children.GetAsync([]).ConfigureAwait(false);
        using var locked = _gate.EnterScope();
        foreach (var snapshot in active)
        {
            if (ResourceIds.Get(snapshot) is { } root && snapshot.CreationTimeStamp is { } created && _known.Add((root, created)))
            {
                _families[root] = new(root, GetStartTime(root) ?? created.ToUniversalTime() - ClockTolerance) { LastAlive = clock.Now };
                _orchestrator ??= children.Where(parent => parent.Contains(root)).ToArray() is [var only] ? only.Key : null;
            }
        }

        foreach (var (root, family) in _families)
        {
            family.Update(children);
            family.LastAlive = family.Members.ContainsKey(root) ? clock.Now : family.LastAlive;
            if (clock.Now - family.LastAlive > GraceTime)
            {
                // If Aspire still misses the exit after the known descendants are gone, unknown ones hold the output open.
                var isMissed = active.Any(snapshot => ResourceIds.Get(snapshot) == root);
                family.Adopt(isMissed && family.Members.Count == 0 ? FindOrphans(children) : [], clock.Start.AddSeconds(family.LastAlive));
                family.Kill();
                if (!isMissed)
                {
                    _families.Remove(root);
                }
            }
        }
    }

    /// <summary>Spares the descendants of an app that has stopped cleanly. They may be shared, as a build server is.</summary>
    public void Forget(string root)
    {
        using var locked = _gate.EnterScope();
        if (_families.Remove(root, out var family))
        {
            _spared.UnionWith(family.Members.Keys);
        }
    }

    /// <summary>Kills an app's process and its known descendants, if they're still running.</summary>
    public void Kill(string root)
    {
        using var locked = _gate.EnterScope();
        if (_families.Remove(root, out var family))
        {
            family.Kill();
        }
    }

    private static DateTime? GetStartTime(string id)
    {
        DateTime? start = null;
        Use(id, process => start = process.StartTime.ToUniversalTime());
        return start;
    }

    private static void Use(string id, Action<Process> action)
    {
        try
        {
            using var process = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
            action(process);
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // The process has exited, or belongs to another user.
        }
    }

    /// <summary>Returns the orphaned processes in the orchestrator's process group, except those that belong to a known app.</summary>
    private IEnumerable<string> FindOrphans(ILookup<string, string> children)
    {
        var group = children[_orchestrator ?? string.Empty].ToHashSet(StringComparer.Ordinal);
        return children.Where(parent => parent.Key != _orchestrator && !group.Contains(parent.Key)).SelectMany(ids => ids).Intersect(group)
            .Except(_families.Values.SelectMany(family => family.Members.Keys)).Except(_spared);
    }

    private sealed class Family(string root, DateTime start)
    {
        private readonly DateTime _start = start;

        /// <summary>Gets the start times of the app's process and its descendants, keyed by process ID.</summary>
        public Dictionary<string, DateTime> Members { get; } = new(StringComparer.Ordinal) { [root] = start };

        public double LastAlive { get; set; }

        public void Kill() =>
            Members.Where(one => GetStartTime(one.Key) == one.Value).ToList().ForEach(one => Use(one.Key, member => member.Kill()));

        /// <summary>Adds the orphans that started around the last time that the app's process may have been alive.</summary>
        public void Adopt(IEnumerable<string> orphans, DateTimeOffset lastAlive)
        {
            foreach (var orphan in orphans)
            {
                if (GetStartTime(orphan) is { } started && started >= _start && (started - lastAlive.UtcDateTime).Duration() < AdoptionTime)
                {
                    Members[orphan] = started;
                }
            }
        }

        /// <summary>Adds new descendants, and removes those that have exited. IDs are reused, so start times must match too.</summary>
        public void Update(ILookup<string, string> children)
        {
            for (var parents = new Queue<string>(Members.Keys); parents.TryDequeue(out var parent);)
            {
                var (known, actual) = (Members[parent], GetStartTime(parent));
                foreach (var child in (actual ?? known) == known ? children[parent] : [])
                {
                    if (!Members.ContainsKey(child) && GetStartTime(child) is { } started && started >= known)
                    {
                        Members[child] = started;
                        parents.Enqueue(child);
                    }
                }

                if (actual != known)
                {
                    Members.Remove(parent);
                }
            }
        }
    }
}
