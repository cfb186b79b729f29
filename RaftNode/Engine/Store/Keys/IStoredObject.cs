namespace RaftNode.Store.Keys;

/// <summary>Represents a stored object that can span multiple blocks of native memory and must be freed explicitly.</summary>
internal interface IStoredObject
{
    /// <summary>A sample count that is small enough to estimate an object's size in a few microseconds.</summary>
    const int QuickSampleCount = 64;

    /// <summary>
    /// Gets the approximate number of allocations that the object owns. Objects with many allocations are freed on a background thread.
    /// </summary>
    int AllocationCount { get; }

    /// <summary>Estimates the memory used by the object, in bytes, by sampling.</summary>
    long GetMemoryUsage(long samples);

    /// <summary>Frees the object's memory. This method can be called from any thread, and the object must not be used afterward.</summary>
    void Free();
}
