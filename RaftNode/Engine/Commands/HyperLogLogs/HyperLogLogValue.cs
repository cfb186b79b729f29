using RaftNode.Commands.Strings;
using RaftNode.Store.Keys;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The HyperLogLog of a key, which changes where it is.</summary>
internal ref struct HyperLogLogValue
{
    /// <summary>A sparse one of up to this many bytes leaves room for so many more, as it grows by few at a time.</summary>
    private const int MaxSpareBytes = 1024;

    private readonly CommandContext _context;
    private Entry _entry;

    /// <summary>Takes the string of an entry, which <see cref="HyperLogLogText.IsOne"/>.</summary>
    public HyperLogLogValue(CommandContext context, Entry entry)
    {
        _context = context;
        _entry = entry;
        Resize(entry.ValueLength);
    }

    public readonly Span<byte> Text => _entry.Bytes;

    /// <summary>Makes one without elements where there is none.</summary>
    public static HyperLogLogValue Create(CommandContext context, in KeyPlace place)
    {
        Span<byte> text = stackalloc byte[HyperLogLogText.EmptyBytes];
        HyperLogLogText.WriteEmpty(text);
        return new HyperLogLogValue(context, context.Database.SetString(place, context[1], text));
    }

    /// <summary>Raises a register to a value, if it is lower.</summary>
    public RegisterChange Raise(int register, int value)
    {
        var change = HyperLogLogText.IsDense(Text) ? RegisterChange.NeedsDense : RaiseSparse(register, value);
        if (change != RegisterChange.NeedsDense)
        {
            return change;
        }

        return !TryMakeDense() ? RegisterChange.Corrupt
            : DenseRegisters.Raise(Text[HyperLogLogText.HeaderBytes..], register, value) ? RegisterChange.Raised
            : RegisterChange.None;
    }

    /// <summary>Makes it dense where it is not. Answers false, and changes nothing, where it is damaged.</summary>
    public bool TryMakeDense()
    {
        if (HyperLogLogText.IsDense(Text))
        {
            return true;
        }

        // Runs of single registers are longer than dense ones.
        var length = _entry.ValueLength;
        Resize(Math.Max(length, HyperLogLogText.DenseBytes));
        var isDense = HyperLogLogText.TryMakeDense(Text, length);
        Resize(isDense ? HyperLogLogText.DenseBytes : length);
        return isDense;
    }

    private RegisterChange RaiseSparse(int register, int value)
    {
        var length = _entry.ValueLength - HyperLogLogText.HeaderBytes;
        Resize(_entry.ValueLength + SparseRegisters.MaxGrowth, Math.Min(length, MaxSpareBytes));
        var most = _context.Settings.HllSparseMaxBytes - HyperLogLogText.HeaderBytes;
        var change = SparseRegisters.Raise(Text[HyperLogLogText.HeaderBytes..], ref length, register, value, most);
        Resize(HyperLogLogText.HeaderBytes + length, Entry.MaxSpareBytes);
        return change;
    }

    private void Resize(int length, int spare = 0) => _entry = ChangeableString.Resize(_context, _entry, length, spare);
}
