using ApiService.Problems;

namespace ApiService.Cache;

/// <summary>The memory budget of all request bodies in progress. Each may be long, and the callers decide how many come at once.</summary>
/// <param name="limit">In bytes.</param>
internal sealed class BodyMemory(long limit)
{
    private long _taken;

    /// <summary>
    /// A third of what this process may use: a value with escapes is copied without them, which takes up to as much again, and the rest is
    /// for everything else.
    /// </summary>
    public static BodyMemory OfThisProcess() => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 3);

    /// <summary>Reserves bytes until they are given back.</summary>
    /// <exception cref="BusyException">The budget has too few bytes left.</exception>
    public void Take(int bytes)
    {
        if (Interlocked.Add(ref _taken, bytes) > limit)
        {
            GiveBack(bytes);
            throw new BusyException(
                $"The bodies of all requests under way take the {limit >> 20} MB that this service has for them: send fewer at once, "
                + "or smaller ones.");
        }
    }

    public void GiveBack(int bytes) => Interlocked.Add(ref _taken, -bytes);
}
