using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>
/// Represents a hash bucket that fits in one CPU cache line and holds up to seven block addresses, each with a one-byte hash tag. When the
/// bucket overflows, its last slot links to another bucket.
/// </summary>
/// <remarks>
/// The layout is <c>tag0 tag1 tag2 tag3 tag4 tag5 tag6 chain | block0 ... block6</c>. An empty slot has the tag 0, and a used slot has the
/// high bit of its tag set.
/// </remarks>
[StructLayout(LayoutKind.Sequential, Size = Bytes)]
internal unsafe struct Bucket
{
    public const int Bytes = Heap.CacheLineBytes;
    public const int Slots = 7;

    private const int LinkSlot = Slots - 1;
    private const ulong ChainFlag = 1UL << 56;
    private const ulong EveryTag = 0x00_01_01_01_01_01_01_01;
    private const ulong HighBits = 0x00_80_80_80_80_80_80_80;

    private ulong _control;
    private fixed long _blocks[Slots];

    /// <summary>Returns the tag for a hash. The tag uses the high bits of the hash because the low bits select the bucket.</summary>
    public static byte GetTag(ulong hash) => (byte)((hash >> 56) | 0x80);

    public readonly bool IsChained => (_control & ChainFlag) != 0;

    public readonly bool IsEmpty => _control == 0;

    /// <summary>Gets the next bucket in the overflow chain, or <see langword="null"/> if there is none.</summary>
    public readonly Bucket* Next => IsChained ? (Bucket*)_blocks[LinkSlot] : null;

    /// <summary>Gets a bit mask of the used slots. Use <see cref="TakeSlot"/> to iterate over the mask.</summary>
    public readonly ulong Used => _control & HighBits;

    public readonly int Count => BitOperations.PopCount(Used);

    /// <summary>
    /// Returns a bit mask of the slots that match a tag. The mask includes every match and occasionally a false positive.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly ulong Matches(byte tag)
    {
        var difference = _control ^ (EveryTag * tag);
        return (difference - EveryTag) & ~difference & HighBits;
    }

    /// <summary>Removes the lowest slot from a bit mask and returns the index of that slot.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int TakeSlot(ref ulong slots)
    {
        var slot = BitOperations.TrailingZeroCount(slots) >> 3;
        slots &= slots - 1;
        return slot;
    }

    public readonly Address Block(int slot) => new((nint)_blocks[slot]);

    /// <summary>Replaces the block in a slot with another block that has the same key.</summary>
    public void Replace(int slot, Address block) => _blocks[slot] = block.Value;

    /// <summary>Adds a block to a free slot. Returns <see langword="false"/> if the bucket is full.</summary>
    public bool TryAdd(byte tag, Address block)
    {
        var free = ~_control & HighBits;
        if (IsChained)
        {
            free &= HighBits >> 8;
        }

        if (free == 0)
        {
            return false;
        }

        var slot = TakeSlot(ref free);
        _control |= (ulong)tag << (slot * 8);
        _blocks[slot] = block.Value;
        return true;
    }

    public void Remove(int slot)
    {
        _control &= ~(0xffUL << (slot * 8));
        _blocks[slot] = 0;
    }

    /// <summary>
    /// Links this bucket to an overflow bucket. The link takes the last slot, so the block in that slot moves to <paramref name="next"/>.
    /// </summary>
    public void Chain(Bucket* next)
    {
        var tag = (byte)(_control >> (LinkSlot * 8));
        if (tag != 0)
        {
            next->TryAdd(tag, Block(LinkSlot));
        }

        _control = (_control & ~(0xffUL << (LinkSlot * 8))) | ChainFlag;
        _blocks[LinkSlot] = (long)next;
    }

    /// <summary>Removes the link to the overflow bucket. The caller must free the overflow bucket.</summary>
    public void Unchain()
    {
        _control &= ~ChainFlag;
        _blocks[LinkSlot] = 0;
    }

    public void Clear() => this = default;
}
