using System.Diagnostics;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Requests that belong together, each with the database that it is for: all of them take effect or none.</summary>
internal sealed class Effects
{
    private readonly RespWriter _bytes = new(RespVersion.Resp2);
    private readonly List<Effect> _requests = [];

    public int Count => _requests.Count;

    /// <summary>One of the requests, in RESP, but for its <see cref="NamedOf"/>.</summary>
    public ReadOnlySpan<byte> this[int index]
    {
        get
        {
            var end = index + 1 < Count ? _requests[index + 1].Start : _bytes.WrittenCount;
            return _bytes.Written.Span[_requests[index].Start..end];
        }
    }

    /// <summary>Whether they are more than a buffer holds, 2 GB, and not whole here.</summary>
    public bool IsOverflowed => _bytes.IsOverflowed;

    /// <summary>The client's trace that the effects belong to, if any. The follower that passes it on clears it.</summary>
    public ActivityContext? Trace { get; set; }

    /// <summary>Whether clients of other servers wait for them, as subscribers do for a message.</summary>
    public bool AreAwaited { get; set; }

    /// <summary>The strings of the current request that were sent to the followers before it ran; null for none.</summary>
    public ISentAhead? SentAhead { get; set; }

    public int DatabaseOf(int index) => _requests[index].Database;

    /// <summary>Returns the name of a request's command: the third line of <c>*3 $3 SET ...</c>.</summary>
    public ReadOnlySpan<byte> NameOf(int index)
    {
        var strings = AfterLine(this[index]);
        var name = AfterLine(strings.IsEmpty ? SentAhead!.BytesOf(_requests[index].Named) : strings);
        return name[..name.IndexOf((byte)'\r')];

        static ReadOnlySpan<byte> AfterLine(ReadOnlySpan<byte> bytes) => bytes[(bytes.IndexOf((byte)'\n') + 1)..];
    }

    /// <summary>Whether a request is a message to subscribers, which changes no data.</summary>
    public bool IsMessage(int index) => _requests[index].IsMessage;

    public void MarkLastAsMessage() => _requests[^1] = _requests[^1] with { IsMessage = true };

    /// <summary>The part of what was sent ahead that belongs to a request, and after how many of its bytes.</summary>
    public (SentPart Part, int At) NamedOf(int index) => (_requests[index].Named, _requests[index].NamedAt);

    /// <summary>Begins one, all of which is to be written next.</summary>
    public RespWriter Begin(int database)
    {
        _requests.Add(new Effect(database, _bytes.WrittenCount));
        return _bytes;
    }

    /// <summary>Names the strings of a request in place of writing them, where they were sent ahead.</summary>
    /// <returns>Whether the strings were sent ahead and are named.</returns>
    public bool TryName(in RespRequest request) => SentAhead is { } sent && sent.TryFind(request, out var part) && Name(part);

    /// <summary>The same of one string. A request names one part of what was sent, so a second long string is written.</summary>
    public bool TryName(ReadOnlySpan<byte> text) =>
        SentAhead is { } sent && _requests[^1].Named.Length == 0 && sent.TryFind(text, out var part) && Name(part);

    public void Clear()
    {
        _requests.Clear();
        _bytes.Clear();
        AreAwaited = false;
    }

    private bool Name(SentPart part)
    {
        _requests[^1] = _requests[^1] with { Named = part, NamedAt = _bytes.WrittenCount - _requests[^1].Start };
        return true;
    }

    private readonly record struct Effect(int Database, int Start)
    {
        public SentPart Named { get; init; }

        public int NamedAt { get; init; }

        public bool IsMessage { get; init; }
    }
}
