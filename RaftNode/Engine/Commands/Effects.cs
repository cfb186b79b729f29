using System.Diagnostics;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>A batch of propagated commands that must be applied atomically. Each command is stored with its database number.</summary>
internal sealed class Effects
{
    private readonly RespWriter _bytes = new(RespVersion.Resp2);
    private readonly List<Effect> _requests = [];

    public int Count => _requests.Count;

    /// <summary>
    /// Gets the RESP encoding of the command at the given index, excluding any arguments that were sent ahead (see
    /// <see cref="GetReference"/>).
    /// </summary>
    public ReadOnlySpan<byte> this[int index]
    {
        get
        {
            var end = index + 1 < Count ? _requests[index + 1].Start : _bytes.WrittenCount;
            return _bytes.Written.Span[_requests[index].Start..end];
        }
    }

    /// <summary>Whether the batch exceeded the 2 GB buffer limit and is therefore incomplete.</summary>
    public bool IsOverflowed => _bytes.IsOverflowed;

    /// <summary>
    /// The client's trace context for these effects, if any. The consumer that forwards the trace context clears this property.
    /// </summary>
    public ActivityContext? Trace { get; set; }

    /// <summary>
    /// Whether the effects must be sent to all followers without delay, for example because subscribers are waiting for a published
    /// message.
    /// </summary>
    public bool IsUrgent { get; set; }

    /// <summary>The arguments of the current request that were sent to the followers before execution, or null if there are none.</summary>
    public ISentAhead? SentAhead { get; set; }

    public int GetDatabase(int index) => _requests[index].Database;

    /// <summary>
    /// Returns the name of the command at the given index. The name is the third line of the RESP encoding (<c>*3 $3 SET ...</c>).
    /// </summary>
    public ReadOnlySpan<byte> GetCommandName(int index)
    {
        var strings = AfterLine(this[index]);
        var name = AfterLine(strings.IsEmpty ? SentAhead!.GetBytes(_requests[index].Reference) : strings);
        return name[..name.IndexOf((byte)'\r')];

        static ReadOnlySpan<byte> AfterLine(ReadOnlySpan<byte> bytes) => bytes[(bytes.IndexOf((byte)'\n') + 1)..];
    }

    /// <summary>Returns whether the command at the given index publishes a pub/sub message rather than modifying data.</summary>
    public bool IsMessage(int index) => _requests[index].IsMessage;

    public void MarkLastAsMessage() => _requests[^1] = _requests[^1] with { IsMessage = true };

    /// <summary>
    /// Returns the range of previously sent data that a command refers to, and the byte offset in the command where that data belongs.
    /// </summary>
    public (SentRange Part, int At) GetReference(int index) => (_requests[index].Reference, _requests[index].ReferenceOffset);

    /// <summary>
    /// Starts a new command in the batch and returns the writer for it. The caller must write the entire command before starting another.
    /// </summary>
    public RespWriter Begin(int database)
    {
        _requests.Add(new Effect(database, _bytes.WrittenCount));
        return _bytes;
    }

    /// <summary>
    /// Stores a reference to the request's arguments instead of a copy, if the arguments were already sent to the followers.
    /// </summary>
    /// <returns>True if a reference was stored, or false if the caller must write the arguments.</returns>
    public bool TryReference(in RespRequest request) => SentAhead is { } sent && sent.TryFind(request, out var part) && SetReference(part);

    /// <summary>
    /// Stores a reference to a single argument instead of a copy, if the argument was already sent to the followers and the reference is
    /// shorter than the data. A command can hold only one reference, so this method returns false for any later argument.
    /// </summary>
    public bool TryReference(ReadOnlySpan<byte> text) =>
        SentAhead is { } sent && _requests[^1].Reference.Length == 0 && sent.TryFind(text, out var part) && SetReference(part);

    public void Clear()
    {
        _requests.Clear();
        _bytes.Clear();
        IsUrgent = false;
    }

    private bool SetReference(SentRange part)
    {
        _requests[^1] = _requests[^1] with { Reference = part, ReferenceOffset = _bytes.WrittenCount - _requests[^1].Start };
        return true;
    }

    private readonly record struct Effect(int Database, int Start)
    {
        public SentRange Reference { get; init; }

        public int ReferenceOffset { get; init; }

        public bool IsMessage { get; init; }
    }
}
