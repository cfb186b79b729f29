using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <content>Tracks the streams that need a newer file format, so that a snapshot can choose its version without a scan.</content>
internal sealed partial class Keyspace
{
    /// <summary>The entries of the streams that are, or once were, <see cref="IExtendedValue.IsExtended"/>.</summary>
    private HashSet<Address> _extendedStreams = [];

    public IEnumerable<(Entry Entry, IStoredValue Value)> ExtendedStreams =>
        _extendedStreams.Select(block => new Entry(block)).Select(entry => (entry, state.Objects[entry.ObjectNumber]));

    /// <summary>Call this when an entry may have become an extended stream.</summary>
    public void TrackStream(Entry entry)
    {
        if (entry.Type == DataType.Stream && state.Objects[entry.ObjectNumber] is IExtendedValue { IsExtended: true })
        {
            _extendedStreams.Add(entry.Block);
        }
    }

    private void UntrackStream(Entry entry)
    {
        if (entry.Type == DataType.Stream)
        {
            _extendedStreams.Remove(entry.Block);
        }
    }
}
