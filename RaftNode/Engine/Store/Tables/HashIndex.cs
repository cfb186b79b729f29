using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>
/// Implements a hash table of native memory blocks that contain their own keys. The table grows and shrinks one bucket at a time, so no
/// command has to wait for a full rehash.
/// </summary>
/// <remarks>
/// The table uses linear hashing (Litwin, 1980). Let <c>n</c> be the largest power of two that doesn't exceed the bucket count. A hash maps
/// to bucket <c>hash mod 2n</c>, or to bucket <c>hash mod n</c> if the former doesn't exist yet. Buckets are split in ascending order,
/// starting over after each doubling.
/// </remarks>
/// <typeparam name="TLayout">The type that extracts the key from a block.</typeparam>
internal sealed unsafe class HashIndex<TLayout>
    where TLayout : struct, IBlockLayout
{
    /// <summary>
    /// The maximum load factor, in blocks per two buckets. A higher value makes overflow chains common, and a lower value wastes memory.
    /// </summary>
    private const int MaxPerTwoBuckets = 9;

    /// <summary>
    /// The minimum load factor, in blocks per two buckets. The value is far enough below the maximum that the table doesn't alternate
    /// between growing and shrinking.
    /// </summary>
    private const int MinPerTwoBuckets = 4;

    /// <summary>The initial value of <see cref="_pickPositions"/>, which is large enough for nearly all bucket chains.</summary>
    private const int MinPickPositions = 2 * Bucket.Slots;

    /// <summary>The index overhead per block at the average load factor, in bytes.</summary>
    public const int BytesPerItem = Bucket.Bytes * 4 / (MaxPerTwoBuckets + MinPerTwoBuckets);

    private readonly BucketStore _buckets = new();
    private int _mask;
    private int _split;

    /// <summary>An upper bound on the number of blocks in any bucket chain. Random selection picks a position below this bound.</summary>
    private int _pickPositions = MinPickPositions;

    public HashIndex() => _buckets.Add();

    public int Count { get; private set; }

    /// <summary>Gets or sets the optional observer that is notified when a block is added, changed, or removed.</summary>
    public IIndexWatcher? Watcher { get; set; }

    /// <summary>Gets the number of buckets, excluding overflow buckets.</summary>
    public int BucketCount => _buckets.Count;

    /// <summary>Gets the memory used by the index itself in bytes, excluding the few overflow buckets.</summary>
    public long Bytes => _buckets.Bytes;

    /// <summary>Computes the hash of a key, which the other methods of the index take as an argument.</summary>
    public static ulong ComputeHash(ReadOnlySpan<byte> key) => SipHash.Compute(key);

    /// <summary>Returns the block with the given key, or <see cref="Address.None"/> if there is none.</summary>
    public Address Find(ReadOnlySpan<byte> key, ulong hash)
    {
        for (var bucket = GetBucket(hash); bucket != null; bucket = bucket->Next)
        {
            var slots = bucket->Matches(Bucket.GetTag(hash));
            while (slots != 0)
            {
                var block = bucket->Block(Bucket.TakeSlot(ref slots));
                if (TLayout.GetKey(block).SequenceEqual(key))
                {
                    return block;
                }
            }
        }

        return Address.None;
    }

    /// <summary>
    /// Prefetches the buckets for the given hashes, and then the start of each matching block, into the CPU cache. Requires an x86
    /// processor.
    /// </summary>
    public void Prefetch(ReadOnlySpan<ulong> hashes)
    {
        foreach (var hash in hashes)
        {
            Sse.Prefetch0(GetBucket(hash));
        }

        foreach (var hash in hashes)
        {
            var bucket = GetBucket(hash);
            var slots = bucket->Matches(Bucket.GetTag(hash));

            // A prefetch never faults, so the address can be null or past the end of the block.
            var next = slots == 0 ? (byte*)bucket->Next : (byte*)bucket->Block(Bucket.TakeSlot(ref slots)).Value;
            Sse.Prefetch0(next);
            Sse.Prefetch0(next + Heap.CacheLineBytes - 1);
        }
    }

    /// <summary>Adds a block. The block's key must not already be in the index.</summary>
    public void Add(Address block, ulong hash)
    {
        AddTo(GetBucket(hash), Bucket.GetTag(hash), block);
        Count++;
        Watcher?.OnAdded(block, hash);
        if (Count * 2L > _buckets.Count * (long)MaxPerTwoBuckets)
        {
            Grow();
        }
    }

    /// <summary>Preallocates buckets for the given number of blocks. Does nothing if the index isn't empty.</summary>
    public void Reserve(int count)
    {
        if (Count > 0)
        {
            return;
        }

        while (count * 2L > _buckets.Count * (long)MaxPerTwoBuckets)
        {
            Grow();
        }
    }

    /// <summary>Replaces a block with another block that has the same key.</summary>
    public void Replace(Address old, Address block, ulong hash)
    {
        var bucket = Locate(old, hash, out var slot, out _);
        bucket->Replace(slot, block);
    }

    /// <summary>
    /// Notifies the watcher that the value of a block is about to change. Call <see cref="EndChange(Address)"/> after the change.
    /// </summary>
    public void BeginChange(Address block)
    {
        if (Watcher is not null)
        {
            Watcher.OnRemoving(block, ComputeHash(TLayout.GetKey(block)));
        }
    }

    /// <summary>Notifies the watcher that a block has been modified in place.</summary>
    public void EndChange(Address block)
    {
        if (Watcher is not null)
        {
            Watcher.OnAdded(block, ComputeHash(TLayout.GetKey(block)));
        }
    }

    /// <summary>Updates the address of a modified block if it was reallocated, and notifies the watcher.</summary>
    public void EndChange(Address old, Address block, ulong hash)
    {
        if (block != old)
        {
            Replace(old, block, hash);
        }

        Watcher?.OnAdded(block, hash);
    }

    /// <summary>Removes a block, which must be in the index. The block itself isn't freed.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Remove(Address block, ulong hash)
    {
        Watcher?.OnRemoving(block, hash);
        var bucket = Locate(block, hash, out var slot, out var previous);
        bucket->Remove(slot);
        if (previous != null && bucket->IsEmpty)
        {
            previous->Unchain();
            FreeChained(bucket);
        }

        Count--;
        if (_buckets.Count > 1 && Count * 2L < _buckets.Count * (long)MinPerTwoBuckets)
        {
            Shrink();
        }
    }

    /// <summary>Removes all blocks from the index. The caller is responsible for freeing the blocks.</summary>
    public void Clear()
    {
        for (var number = 0; number < _buckets.Count; number++)
        {
            FreeChain(_buckets[number]);
        }

        _buckets.Free();
        _buckets.Add();
        _mask = 0;
        _split = 0;
        _pickPositions = MinPickPositions;
        Count = 0;
    }

    /// <summary>Frees the memory of the index, but not the blocks. The index can't be used afterward.</summary>
    public void Free()
    {
        Clear();
        _buckets.Free();
    }

    /// <summary>
    /// Performs one step of an incremental scan, with the same guarantee as the Redis <c>SCAN</c> command: a block that is present for the
    /// whole scan is returned at least once, even if the index is modified or resized between calls.
    /// </summary>
    /// <param name="cursor">The cursor returned by the previous call, or 0 to start a scan.</param>
    /// <param name="visited">The list that receives the visited blocks.</param>
    /// <returns>The cursor for the next call, or 0 if the scan is complete.</returns>
    public ulong Scan(ulong cursor, List<Address> visited)
    {
        var low = (int)(cursor & (uint)_mask);
        Collect(_buckets[low], visited);
        if (low < _split)
        {
            Collect(_buckets[low + _mask + 1], visited);
        }

        return ScanCursor.Next(cursor, (uint)_mask);
    }

    /// <summary>
    /// Performs one scan step like <see cref="Scan"/>, but omits the blocks that the cursor has already passed, so there are no duplicates.
    /// </summary>
    public ulong ScanOnce(ulong cursor, List<Address> visited)
    {
        var before = visited.Count;
        var next = Scan(cursor, visited);
        if ((cursor & ~(ulong)(uint)_mask) != 0)
        {
            // The index has shrunk, so this bucket can contain both visited and unvisited blocks.
            for (var i = visited.Count - 1; i >= before; i--)
            {
                if (ScanCursor.HasPassed(cursor, ComputeHash(TLayout.GetKey(visited[i]))))
                {
                    visited.RemoveAt(i);
                }
            }
        }

        return next;
    }

    /// <summary>Returns the number of blocks in each bucket, including its overflow buckets.</summary>
    public int[] ChainLengths()
    {
        var lengths = new int[_buckets.Count];
        for (var number = 0; number < lengths.Length; number++)
        {
            for (var bucket = _buckets[number]; bucket != null; bucket = bucket->Next)
            {
                lengths[number] += bucket->Count;
            }
        }

        return lengths;
    }

    /// <summary>Returns whether the index contains the given block, using the hash of its key to locate it.</summary>
    public bool Contains(Address block, ulong hash) => Search(block, hash, out _, out _) != null;

    /// <summary>
    /// Samples blocks by collecting consecutive buckets from a random starting point, which is cheaper than picking each block
    /// independently.
    /// </summary>
    /// <param name="random">A function that returns a nonnegative random integer less than its argument.</param>
    /// <param name="count">The minimum number of blocks to sample, if the index has that many.</param>
    /// <param name="sampled">The list that receives the sampled blocks.</param>
    public void Sample(Func<int, int> random, int count, List<Address> sampled)
    {
        var number = random(_buckets.Count);
        for (var left = _buckets.Count; left > 0 && sampled.Count < count; left--)
        {
            Collect(_buckets[number], sampled);
            number = number + 1 < _buckets.Count ? number + 1 : 0;
        }
    }

    /// <summary>Returns a block chosen uniformly at random. The index must not be empty.</summary>
    /// <param name="random">A function that returns a nonnegative random integer less than its argument.</param>
    public Address Pick(Func<int, int> random)
    {
        // Use rejection sampling: pick a random bucket and position, and retry if the position is empty.
        // This selects each bucket in proportion to the number of blocks that it holds.
        while (true)
        {
            var bucket = _buckets[random(_buckets.Count)];
            var wanted = random(_pickPositions);
            for (; bucket != null; bucket = bucket->Next)
            {
                var slots = bucket->Used;
                var count = BitOperations.PopCount(slots);
                if (wanted >= count)
                {
                    wanted -= count;
                    continue;
                }

                var slot = Bucket.TakeSlot(ref slots);
                while (wanted-- > 0)
                {
                    slot = Bucket.TakeSlot(ref slots);
                }

                return bucket->Block(slot);
            }
        }
    }

    private Bucket* GetBucket(ulong hash)
    {
        var number = (int)(hash & (uint)_mask);
        if (number < _split)
        {
            number = (int)(hash & (((uint)_mask << 1) | 1));
        }

        return _buckets[number];
    }

    private Bucket* Locate(Address block, ulong hash, out int slot, out Bucket* previous)
    {
        var bucket = Search(block, hash, out slot, out previous);
        if (bucket == null)
        {
            throw new InvalidOperationException("The block was not found in the hash index. This is a bug in the store.");
        }

        return bucket;
    }

    private Bucket* Search(Address block, ulong hash, out int slot, out Bucket* previous)
    {
        previous = null;
        slot = 0;
        for (var bucket = GetBucket(hash); bucket != null; bucket = bucket->Next)
        {
            var slots = bucket->Matches(Bucket.GetTag(hash));
            while (slots != 0)
            {
                slot = Bucket.TakeSlot(ref slots);
                if (bucket->Block(slot) == block)
                {
                    return bucket;
                }
            }

            previous = bucket;
        }

        return null;
    }

    private void AddTo(Bucket* bucket, byte tag, Address block)
    {
        var capacity = Bucket.Slots;
        while (!bucket->TryAdd(tag, block))
        {
            // The pointer to an overflow bucket uses one slot of the previous bucket.
            capacity += Bucket.Slots - 1;
            if (!bucket->IsChained)
            {
                bucket->Chain((Bucket*)Heap.AllocateAligned(Bucket.Bytes).Value);
                _pickPositions = Math.Max(_pickPositions, capacity);
            }

            bucket = bucket->Next;
        }
    }

    /// <summary>Grows the index by splitting one bucket into itself and a new last bucket.</summary>
    private void Grow()
    {
        var number = _split;
        _buckets.Add();
        if (++_split > _mask)
        {
            _mask = (_mask << 1) | 1;
            _split = 0;
        }

        Rehash(_buckets[number]);
    }

    /// <summary>Shrinks the index by merging the last bucket into the bucket that it was split from.</summary>
    private void Shrink()
    {
        if (_split == 0)
        {
            _mask >>= 1;
            _split = _mask + 1;
        }

        _split--;
        Rehash(_buckets[_buckets.Count - 1]);
        _buckets.RemoveLast();
    }

    /// <summary>Rehashes all blocks of a bucket and its overflow chain into their new buckets.</summary>
    private void Rehash(Bucket* bucket)
    {
        var all = *bucket;
        bucket->Clear();
        Reinsert(&all);
        for (var next = all.Next; next != null;)
        {
            Reinsert(next);
            var done = next;
            next = next->Next;
            FreeChained(done);
        }
    }

    private void Reinsert(Bucket* bucket)
    {
        var slots = bucket->Used;
        while (slots != 0)
        {
            var block = bucket->Block(Bucket.TakeSlot(ref slots));
            var hash = ComputeHash(TLayout.GetKey(block));
            AddTo(GetBucket(hash), Bucket.GetTag(hash), block);
        }
    }

    private static void Collect(Bucket* bucket, List<Address> visited)
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            var slots = bucket->Used;
            while (slots != 0)
            {
                visited.Add(bucket->Block(Bucket.TakeSlot(ref slots)));
            }
        }
    }

    private static void FreeChain(Bucket* bucket)
    {
        for (var next = bucket->Next; next != null;)
        {
            var done = next;
            next = next->Next;
            FreeChained(done);
        }

        bucket->Clear();
    }

    private static void FreeChained(Bucket* bucket) => Heap.FreeAligned(new Address((nint)bucket), Bucket.Bytes);
}
