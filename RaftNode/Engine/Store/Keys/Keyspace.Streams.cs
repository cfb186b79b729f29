using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>
/// <content>Tracks the streams that require a newer RDB format, so that a snapshot can choose its version without scanning all
/// keys.</content>
/// </summary>
internal sealed partial class Keyspace
{
    /// <summary>
    /// The entries of all streams for which <see cref="IExtendedValue.IsExtended"/> is, or once was, <see langword="true"/>.
    /// </summary>
    private HashSet<Address> _extendedStreams = [];

    public IEnumerable<(Entry Entry, IStoredValue Value)> ExtendedStreams =>
        _extendedStreams.Select(block => new Entry(block)).Select(entry => (entry, state.Objects[entry.ObjectNumber]));

    /// <summary>
    /// Starts tracking an entry if it is a stream that requires a newer RDB format. Call this method after any change that can add such
    /// state.
    /// </summary>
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
