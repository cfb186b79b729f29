using System.Diagnostics;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Collects the changes of commands as equivalent requests, and passes them on when a command or transaction ends. A command is propagated
/// unchanged unless it depends on chance, the clock or other data. In that case it supplies a replacement.
/// </summary>
internal sealed class Propagation
{
    private readonly List<IEffectFollower> _followers = [];
    private readonly Effects _effects = new();
    private readonly EffectWriter _writer;
    private int _database;
    private bool _isVerbatim;

    public Propagation() => _writer = new EffectWriter(_effects);

    /// <summary>Whether a command runs, or a transaction: all that happens now belongs to it.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether <see cref="Complete"/> is put off, so that several commands count as one transaction.</summary>
    public bool IsGathering { get; set; }

    /// <summary>Whether a follower passes published messages on to replicas.</summary>
    public bool CarriesMessages { get; set; }

    /// <summary>Called before all data is loaded anew, which no effect tells.</summary>
    public Action? DataReplaced { get; set; }

    /// <inheritdoc cref="Effects.Trace"/>
    public ActivityContext? Trace
    {
        get => _effects.Trace;
        set => _effects.Trace = value;
    }

    /// <summary>The strings of the next command or transaction that were sent to the followers before it runs.</summary>
    public ISentAhead SentAhead
    {
        set => _effects.SentAhead = value;
    }

    /// <summary>Adds a follower for all effects from now on.</summary>
    public void Follow(IEffectFollower follower)
    {
        _followers.Add(follower);
        _writer.IsOn = true;
    }

    public void Unfollow(IEffectFollower follower)
    {
        _followers.Remove(follower);
        _writer.IsOn = _followers.Count > 0;
    }

    /// <summary>A command begins, whose request will do unless it says otherwise.</summary>
    public void Begin(int database)
    {
        _database = database;
        IsOpen = true;
        _isVerbatim = true;
    }

    /// <summary>The request of this command is not propagated, only what <see cref="Add"/> adds.</summary>
    public void Replace() => _isVerbatim = false;

    /// <summary>
    /// Adds a request of so many strings, which are to be written next. It is for what was done already, and replaces the command's own.
    /// </summary>
    public EffectWriter Add(int count)
    {
        Replace();
        return Insert(count);
    }

    /// <summary>Like <see cref="Add"/>, but the command's own request is still propagated after this one.</summary>
    public EffectWriter Insert(int count)
    {
        _writer.Begin(_database, count);
        return _writer;
    }

    /// <summary>Notes that clients of other servers wait for what this command has added.</summary>
    public void Hasten() => _effects.AreAwaited = true;

    /// <summary>Adds a request that publishes a message.</summary>
    public void AddMessage(in RespRequest request)
    {
        Add(request.Count).WriteStrings(request);
        if (_writer.IsOn)
        {
            _effects.MarkLastAsMessage();
            Hasten();
        }
    }

    /// <summary>Adds the removal of a key.</summary>
    public void AddDelete(ReadOnlySpan<byte> key)
    {
        Replace();
        WriteDelete(_database, key);
    }

    /// <summary>The command has changed something.</summary>
    public void End(in RespRequest request)
    {
        if (!_isVerbatim || !_writer.IsOn)
        {
            return;
        }

        _writer.Begin(_database, request.Count);
        _writer.WriteStrings(request);
    }

    /// <summary>Propagates the removal of an expired or evicted key.</summary>
    public void Removed(int database, ReadOnlySpan<byte> key)
    {
        WriteDelete(database, key);
        CompleteUnasked();
    }

    /// <summary>Propagates the removal of a field of a hash whose time was over, as <see cref="Removed"/> does for a key.</summary>
    public void FieldExpired(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> field)
    {
        _writer.Begin(database, 3);
        _writer.WriteBulkString("HDEL"u8);
        _writer.WriteBulkString(key);
        _writer.WriteBulkString(field);
        CompleteUnasked();
    }

    /// <summary>A command is done, or a transaction with all its commands: nothing that follows belongs to it.</summary>
    public void Complete()
    {
        IsOpen = false;
        if (_effects.Count > 0 && !IsGathering)
        {
            foreach (var follower in _followers)
            {
                follower.Take(_effects);
            }

            _effects.Clear();
        }

        _effects.SentAhead = null;
    }

    private void CompleteUnasked()
    {
        if (!IsOpen)
        {
            Complete();
        }
    }

    private void WriteDelete(int database, ReadOnlySpan<byte> key)
    {
        _writer.Begin(database, 2);
        _writer.WriteBulkString("DEL"u8);
        _writer.WriteBulkString(key);
    }
}
