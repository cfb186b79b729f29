using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RaftNode.Store.Memory;

/// <summary>Memory for keys and values, outside the reach of the garbage collector.</summary>
/// <remarks>
/// A million keys as objects would be two million objects and more for the collector to visit, with pauses that grow with the
/// data. Here a collection never sees them, and each takes its own bytes and the eight of the C library's allocator.
/// Calls of the allocator are not inlined: each caller would set up a frame for native code, even when it allocates nothing.
/// </remarks>
internal static unsafe partial class Heap
{
    /// <summary>
    /// The bytes that glibc's allocator puts in front of a small block, and those that it rounds to. Other allocators, and large blocks,
    /// differ by little.
    /// </summary>
    private const int HeaderBytes = 8;
    private const int GranuleBytes = 16;
    private const int SmallestBytes = 32;

    /// <summary>A shorter block has no large page in it, in bytes.</summary>
    private const int LongBytes = 4 << 20;

    /// <summary>MADV_HUGEPAGE of Linux.</summary>
    private const int PreferLargePages = 14;

    /// <summary>MADV_DONTNEED of Linux.</summary>
    private const int DropPages = 4;

    private static long _usedBytes;

    /// <summary>The counts of servers that share a process. It stays null in a server's own process, which so pays no lookup.</summary>
    private static AsyncLocal<StrongBox<long>?>? _accounts;

    /// <summary>The memory that all blocks take, in bytes, with what the allocator is taken to add to each.</summary>
    public static long UsedBytes => Volatile.Read(ref Counter);

    private static ref long Counter => ref _accounts?.Value is { } account ? ref account.Value : ref _usedBytes;

    /// <summary>Counts the blocks of the calling thread, and of all work that it starts, apart from the rest of the process.</summary>
    public static void CountApart() => LazyInitializer.EnsureInitialized(ref _accounts, static () => new()).Value = new StrongBox<long>();

    /// <summary>A new block, of unknown content.</summary>
    /// <exception cref="OutOfMemoryException">The machine has none left.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address Allocate(int bytes)
    {
        Count(Taken(bytes));
        var block = (nint)NativeMemory.Alloc((nuint)bytes);
        if (bytes >= LongBytes && Platform.UsesLinuxCalls)
        {
            // A long block of small pages takes many times as long to fill, above all in a virtual machine.
            AdviseWholePages(block, bytes, PreferLargePages);
        }

        return new Address(block);
    }

    /// <summary>A new block of zeros that begins at a line of the processor's cache.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address AllocateLines(int bytes)
    {
        Count(Taken(bytes + CacheLineBytes));
        var block = NativeMemory.AlignedAlloc((nuint)bytes, CacheLineBytes);
        NativeMemory.Clear(block, (nuint)bytes);
        return new Address((nint)block);
    }

    /// <summary>The same block with another length; it may have moved, and content beyond the old length is unknown.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Address Resize(Address block, int oldBytes, int newBytes)
    {
        Count(Taken(newBytes) - Taken(oldBytes));
        return new Address((nint)NativeMemory.Realloc((void*)block.Value, (nuint)newBytes));
    }

    /// <summary>Gives a block back.</summary>
    /// <param name="block">The block, which is not to be used any more.</param>
    /// <param name="bytes">The block's length.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Free(Address block, int bytes)
    {
        Count(-Taken(bytes));
        NativeMemory.Free((void*)block.Value);
    }

    /// <summary>Gives a block of <see cref="AllocateLines"/> back.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void FreeLines(Address block, int bytes)
    {
        Count(-Taken(bytes + CacheLineBytes));
        NativeMemory.AlignedFree((void*)block.Value);
    }

    /// <summary>Gives the system back what the C library keeps for later blocks, where that library can.</summary>
    public static void Trim()
    {
        if (OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var trim))
        {
            _ = ((delegate* unmanaged<nuint, int>)trim)(0);
        }
    }

    /// <summary>Takes a block out of the allocator's free memory and gives its pages to the system. It does not count as used.</summary>
    /// <returns>False where the allocator has no block; else the block is for <see cref="Unpark"/>.</returns>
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

        AdviseWholePages(block.Value, bytes, DropPages);
        return true;
    }

    /// <summary>Returns a block of <see cref="TryPark"/> to the allocator.</summary>
    public static void Unpark(Address block) => NativeMemory.Free((void*)block.Value);

    /// <summary>Returns the memory of the process that a block of so many bytes is taken to need.</summary>
    public static int Taken(int bytes) => Math.Max(SmallestBytes, (bytes + HeaderBytes + GranuleBytes - 1) & -GranuleBytes);

    public const int CacheLineBytes = 64;

    /// <summary>Big values are given back by another thread.</summary>
    private static void Count(long bytes) => Interlocked.Add(ref Counter, bytes);

    /// <summary>Advises the system on the pages that lie wholly inside a block: those at its ends hold other blocks too.</summary>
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
