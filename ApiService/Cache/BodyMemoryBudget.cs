using ApiService.Problems;

namespace ApiService.Cache;

/// <summary>
/// Limits the total memory used by request bodies that are being processed. Bodies can be large, and the service doesn't control how many
/// arrive concurrently.
/// </summary>
/// <param name="limit">The memory limit, in bytes.</param>
internal sealed class BodyMemoryBudget(long limit)
{
    private long _reserved;

    /// <summary>
    /// Creates a budget of one third of the memory available to the process. Unescaping a JSON value makes a copy that can need another
    /// third, and the rest is left for other uses.
    /// </summary>
    public static BodyMemoryBudget CreateDefault() => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 3);

    /// <summary>Reserves the specified number of bytes until they are released.</summary>
    /// <exception cref="BusyException">The reservation would exceed the memory limit.</exception>
    public void Reserve(int bytes)
    {
        if (Interlocked.Add(ref _reserved, bytes) > limit)
        {
            Release(bytes);
            throw new BusyException(
                $"The service's {limit >> 20} MB memory limit for request bodies has been reached. Send fewer concurrent requests "
                + "or smaller values.");
        }
    }

    public void Release(int bytes) => Interlocked.Add(ref _reserved, -bytes);
}
