using System.Diagnostics;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Collects the changes made by a command or transaction as a list of commands, and passes the list to the effect consumers on completion.
/// </summary>
/// <remarks>
/// By default, a command is propagated verbatim. A command that depends on randomness, the clock, or other data supplies a deterministic
/// replacement.
/// </remarks>
internal sealed class Propagation
{
    private readonly List<IEffectConsumer> _consumers = [];
    private readonly Effects _effects = new();
    private readonly EffectWriter _writer;
    private int _database;
    private bool _isVerbatim;

    public Propagation() => _writer = new EffectWriter(_effects);

    /// <summary>Whether a command or transaction is in progress. Any changes made in the meantime are propagated with it.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether <see cref="Complete"/> defers propagation, so that several commands are propagated as one transaction.</summary>
    public bool IsBatching { get; set; }

    /// <summary>Whether an effect consumer forwards pub/sub messages to replicas.</summary>
    public bool ForwardsMessages { get; set; }

    /// <summary>
    /// A callback that is invoked before the entire dataset is reloaded. A reload produces no effects, so consumers can't otherwise detect
    /// it.
    /// </summary>
    public Action? DataReplaced { get; set; }

    /// <inheritdoc cref="Effects.Trace"/>
    public ActivityContext? Trace
    {
        get => _effects.Trace;
        set => _effects.Trace = value;
    }

    /// <summary>The arguments of the next command or transaction that were sent to the followers before execution.</summary>
    public ISentAhead SentAhead
    {
        set => _effects.SentAhead = value;
    }

    /// <summary>Registers a consumer that receives all subsequent effects.</summary>
    public void Subscribe(IEffectConsumer consumer)
    {
        _consumers.Add(consumer);
        _writer.IsEnabled = true;
    }

    public void Unsubscribe(IEffectConsumer consumer)
    {
        _consumers.Remove(consumer);
        _writer.IsEnabled = _consumers.Count > 0;
    }

    /// <summary>Starts tracking a command. The command is propagated verbatim unless its handler supplies a replacement.</summary>
    public void Begin(int database)
    {
        _database = database;
        IsOpen = true;
        _isVerbatim = true;
    }

    /// <summary>
    /// Suppresses verbatim propagation of the current command. Only commands added explicitly, such as with <see cref="Add"/>, are
    /// propagated.
    /// </summary>
    public void Replace() => _isVerbatim = false;

    /// <summary>
    /// Starts a command to propagate instead of the current command. The caller must write <paramref name="count"/> arguments, including
    /// the command name, to the returned writer.
    /// </summary>
    public EffectWriter Add(int count)
    {
        Replace();
        return Insert(count);
    }

    /// <summary>
    /// Starts a command to propagate before the current command. Unlike <see cref="Add"/>, this doesn't suppress the current command.
    /// </summary>
    public EffectWriter Insert(int count)
    {
        _writer.Begin(_database, count);
        return _writer;
    }

    /// <summary>Marks the pending effects as urgent, so that they are sent to all followers without delay.</summary>
    public void MarkUrgent() => _effects.IsUrgent = true;

    /// <summary>Propagates a request that publishes a pub/sub message.</summary>
    public void AddMessage(in RespRequest request)
    {
        Add(request.Count).WriteStrings(request);
        if (_writer.IsEnabled)
        {
            _effects.MarkLastAsMessage();
            MarkUrgent();
        }
    }

    /// <summary>Propagates a DEL of the key instead of the current command.</summary>
    public void AddDelete(ReadOnlySpan<byte> key)
    {
        Replace();
        WriteDelete(_database, key);
    }

    /// <summary>
    /// Propagates the request verbatim unless its handler supplied a replacement. Called after a command has modified data.
    /// </summary>
    public void End(in RespRequest request)
    {
        if (!_isVerbatim || !_writer.IsEnabled)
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
        CompleteIfIdle();
    }

    /// <summary>Propagates the removal of an expired hash field as an HDEL.</summary>
    public void FieldExpired(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> field)
    {
        _writer.Begin(database, 3);
        _writer.WriteBulkString("HDEL"u8);
        _writer.WriteBulkString(key);
        _writer.WriteBulkString(field);
        CompleteIfIdle();
    }

    /// <summary>Completes the current command or transaction and passes its effects to the consumers.</summary>
    public void Complete()
    {
        IsOpen = false;
        if (_effects.Count > 0 && !IsBatching)
        {
            foreach (var consumer in _consumers)
            {
                consumer.Consume(_effects);
            }

            _effects.Clear();
        }

        _effects.SentAhead = null;
    }

    private void CompleteIfIdle()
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
