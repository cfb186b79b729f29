using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Store.Memory;

/// <summary>Allocates native memory for keys and values, outside the managed heap.</summary>
/// <remarks>
/// Storing a million keys as managed objects would give the garbage collector at least two million objects to trace, and GC pauses would
/// grow with the data set. Native blocks are invisible to the GC, and each has only the 8-byte overhead of the C allocator. The allocation
/// methods aren't inlined, because every caller would then set up a P/Invoke frame even when it doesn't allocate.
/// </remarks>
internal static unsafe partial class Heap
{
    /// <summary>
    /// The size of the header that the glibc allocator adds to a small block, in bytes. The overhead is similar for large blocks and other
    /// allocators.
    /// </summary>
    private const int HeaderBytes = 8;
    private const int AlignmentBytes = 16;
    private const int MinBlockBytes = 32;

    /// <summary>
    /// The minimum block size, in bytes, for which huge pages are requested. A smaller block may not contain a whole huge page.
    /// </summary>
    private const int HugePageThreshold = 4 << 20;

    /// <summary>The Linux <c>MADV_HUGEPAGE</c> flag for <c>madvise</c>.</summary>
    private const int MadvHugePage = 14;

    /// <summary>The Linux <c>MADV_DONTNEED</c> flag for <c>madvise</c>.</summary>
    private const int MadvDontNeed = 4;

    private static long _usedBytes;

    /// <summary>
    /// The per-server memory counters, used when several servers share a process. A standalone server process leaves this field null and
    /// avoids the lookup.
    /// </summary>
    private static AsyncLocal<StrongBox<long>?>? _accounts;

    /// <summary>Gets the total size of all allocated blocks in bytes, including the estimated allocator overhead.</summary>
    public static long UsedBytes => Volatile.Read(ref Counter);

    private static ref long Counter => ref _accounts?.Value is { } account ? ref account.Value : ref _usedBytes;

    /// <summary>Starts a separate memory counter for the current execution context and all asynchronous work that flows from it.</summary>
    public static void UseSeparateCounter() =>
        LazyInitializer.EnsureInitialized(ref _accounts, static () => new()).Value = new StrongBox<long>();

    /// <summary>Allocates an uninitialized block.</summary>
    /// <exception cref="OutOfMemoryException">There isn't enough memory to allocate the block.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address Allocate(int bytes)
    {
        AddUsedBytes(GetFootprint(bytes));
        var block = (nint)NativeMemory.Alloc((nuint)bytes);
        if (bytes >= HugePageThreshold && Platform.UsesLinuxCalls)
        {
            // Request huge pages. Filling a large block of regular pages is many times slower, especially in a virtual machine.
            AdviseWholePages(block, bytes, MadvHugePage);
        }

        return new Address(block);
    }

    /// <summary>Allocates a zero-filled block that is aligned to a CPU cache line.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address AllocateAligned(int bytes)
    {
        AddUsedBytes(GetFootprint(bytes + CacheLineBytes));
        var block = NativeMemory.AlignedAlloc((nuint)bytes, CacheLineBytes);
        NativeMemory.Clear(block, (nuint)bytes);
        return new Address((nint)block);
    }

    /// <summary>Resizes a block and returns its address, which may have changed. Added bytes are uninitialized.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address Resize(Address block, int oldBytes, int newBytes)
    {
        AddUsedBytes(GetFootprint(newBytes) - GetFootprint(oldBytes));
        return new Address((nint)NativeMemory.Realloc((void*)block.Value, (nuint)newBytes));
    }

    /// <summary>Frees a block.</summary>
    /// <param name="block">The block to free. The caller must not use it afterward.</param>
    /// <param name="bytes">The size of the block, in bytes.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Free(Address block, int bytes)
    {
        AddUsedBytes(-GetFootprint(bytes));
        NativeMemory.Free((void*)block.Value);
    }

    /// <summary>Frees a block that was allocated by <see cref="AllocateAligned"/>.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void FreeAligned(Address block, int bytes)
    {
        AddUsedBytes(-GetFootprint(bytes + CacheLineBytes));
        NativeMemory.AlignedFree((void*)block.Value);
    }

    /// <summary>
    /// Returns the C allocator's unused memory to the operating system by calling <c>malloc_trim</c>, if it is available.
    /// </summary>
    public static void Trim()
    {
        if (OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var trim))
        {
            _ = ((delegate* unmanaged<nuint, int>)trim)(0);
        }
    }

    /// <summary>
    /// Allocates a block from the allocator's free memory and returns its physical pages to the operating system. The block doesn't count
    /// as used memory.
    /// </summary>
    /// <returns>
    /// <see langword="false"/> if the allocation failed. Otherwise, the caller must pass the block to <see cref="Unpark"/> later.
    /// </returns>
    [SupportedOSPlatform("linux")]
    public static bool TryPark(int bytes, out Address block)
    {
        try
        {
            block = new Address((nint)NativeMemory.Alloc((nuint)bytes));
        }
        catch (OutOfMemoryException)
        {
            block = default;
            return false;
        }

        AdviseWholePages(block.Value, bytes, MadvDontNeed);
        return true;
    }

    /// <summary>Frees a block that was obtained from <see cref="TryPark"/>.</summary>
    public static void Unpark(Address block) => NativeMemory.Free((void*)block.Value);

    /// <summary>Returns the estimated memory footprint of a block of the given size in bytes, including allocator overhead.</summary>
    public static int GetFootprint(int bytes) => Math.Max(MinBlockBytes, (bytes + HeaderBytes + AlignmentBytes - 1) & -AlignmentBytes);

    public const int CacheLineBytes = 64;

    /// <summary>Updates the used-memory counter. The update is atomic because large values are freed on a background thread.</summary>
    private static void AddUsedBytes(long bytes) => Interlocked.Add(ref Counter, bytes);

    /// <summary>
    /// Calls <c>madvise</c> on the pages that lie entirely within a block. Partial pages at either end are skipped because they can contain
    /// other blocks.
    /// </summary>
    [SupportedOSPlatform("linux")]
    private static void AdviseWholePages(nint block, int bytes, int advice)
    {
        var start = (block + Environment.SystemPageSize - 1) & -Environment.SystemPageSize;
        var end = (block + bytes) & -Environment.SystemPageSize;
        _ = Advise(start, (nuint)(end - start), advice);
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint start, nuint bytes, int advice);
}
