using RaftNode.Commands.Strings;
using RaftNode.Store.Keys;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Modifies the HyperLogLog stored at a key in place.</summary>
internal ref struct HyperLogLogValue
{
    /// <summary>
    /// The maximum spare capacity, in bytes, to reserve when a sparse value grows. Spare capacity avoids frequent reallocation, because the
    /// value grows only a few bytes at a time.
    /// </summary>
    private const int MaxSpareBytes = 1024;

    private readonly CommandContext _context;
    private Entry _entry;

    /// <summary>Wraps an entry that has already been validated with <see cref="HyperLogLogFormat.IsValid"/>.</summary>
    public HyperLogLogValue(CommandContext context, Entry entry)
    {
        _context = context;
        _entry = entry;
        Resize(entry.ValueLength);
    }

    public readonly Span<byte> Text => _entry.Bytes;

    /// <summary>Creates an empty HyperLogLog at a key that doesn't exist.</summary>
    public static HyperLogLogValue Create(CommandContext context, in KeyLookup lookup)
    {
        Span<byte> text = stackalloc byte[HyperLogLogFormat.EmptyBytes];
        HyperLogLogFormat.WriteEmpty(text);
        return new HyperLogLogValue(context, context.Database.SetString(lookup, context[1], text));
    }

    /// <summary>Sets a register to the given value if its current value is lower.</summary>
    public RegisterChange Raise(int register, int value)
    {
        var change = HyperLogLogFormat.IsDense(Text) ? RegisterChange.NeedsDense : RaiseSparse(register, value);
        if (change != RegisterChange.NeedsDense)
        {
            return change;
        }

        return !TryMakeDense() ? RegisterChange.Corrupt
            : DenseRegisters.Raise(Text[HyperLogLogFormat.HeaderBytes..], register, value) ? RegisterChange.Raised
            : RegisterChange.None;
    }

    /// <summary>
    /// Converts the value to the dense encoding if it is sparse. If the value is corrupt, returns false and leaves the value unchanged.
    /// </summary>
    public bool TryMakeDense()
    {
        if (HyperLogLogFormat.IsDense(Text))
        {
            return true;
        }

        // A sparse value with many single-register runs can be longer than the dense encoding, so don't shrink it before converting.
        var length = _entry.ValueLength;
        Resize(Math.Max(length, HyperLogLogFormat.DenseBytes));
        var isDense = HyperLogLogFormat.TryMakeDense(Text, length);
        Resize(isDense ? HyperLogLogFormat.DenseBytes : length);
        return isDense;
    }

    private RegisterChange RaiseSparse(int register, int value)
    {
        var length = _entry.ValueLength - HyperLogLogFormat.HeaderBytes;
        Resize(_entry.ValueLength + SparseRegisters.MaxGrowth, Math.Min(length, MaxSpareBytes));
        var maxBytes = _context.Settings.HllSparseMaxBytes - HyperLogLogFormat.HeaderBytes;
        var change = SparseRegisters.Raise(Text[HyperLogLogFormat.HeaderBytes..], ref length, register, value, maxBytes);
        Resize(HyperLogLogFormat.HeaderBytes + length, Entry.MaxSpareBytes);
        return change;
    }

    private void Resize(int length, int spare = 0) => _entry = MutableString.Resize(_context, _entry, length, spare);
}
