using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Locates a command's arguments within the requests that were already replicated in chunks, so that the log entry can refer to the
/// arguments instead of repeating them.
/// </summary>
/// <param name="requests">The requests, in execution order. Arguments are matched by memory address.</param>
internal sealed class ChunkedArguments(IReadOnlyList<RespRequest> requests) : ISentAhead
{
    /// <summary>The index of the longest argument of each request. A logged request can refer to only one range.</summary>
    private readonly int[] _longest = [.. requests.Select(FindLongest)];

    /// <summary>The lengths of the longest arguments, used to rule out most other strings quickly.</summary>
    private readonly HashSet<int> _lengths = [.. requests.Select(request => request[FindLongest(request)].Length)];

    private int _next;
    private long _start;
    private byte[]? _bytes;

    public ReadOnlySpan<byte> GetBytes(SentRange part)
    {
        if (_bytes is null)
        {
            _bytes = new byte[requests.Sum(request => RequestStream.GetLength(request, 0, request.Count))];
            new RequestStream().Read(requests, _bytes);
        }

        return _bytes.AsSpan(part.Start, part.Length);
    }

    public bool TryFind(in RespRequest request, out SentRange part)
    {
        for (var i = _next; i < requests.Count; i++)
        {
            if (TryFind(requests[i], request[0], out var first))
            {
                MoveTo(i);
                part = GetRange(first, requests[i].Count);
                return requests[i].Count - first == request.Count && part.Length > EntryWriter.ReferenceRunHeaderBytes;
            }
        }

        part = default;
        return false;
    }

    public bool TryFind(ReadOnlySpan<byte> text, out SentRange part)
    {
        part = default;
        if (text.Length <= EntryWriter.ReferenceRunHeaderBytes || !_lengths.Contains(text.Length))
        {
            return false;
        }

        for (var i = _next; i < requests.Count; i++)
        {
            if (AreSame(requests[i][_longest[i]], text))
            {
                MoveTo(i);
                part = GetRange(_longest[i], _longest[i] + 1);
                return true;
            }
        }

        return false;
    }

    private static int FindLongest(RespRequest request)
    {
        var longest = 0;
        for (var i = 1; i < request.Count; i++)
        {
            longest = request[i].Length > request[longest].Length ? i : longest;
        }

        return longest;
    }

    private static bool TryFind(in RespRequest request, ReadOnlySpan<byte> text, out int index)
    {
        for (index = 0; index < request.Count; index++)
        {
            if (AreSame(request[index], text))
            {
                return true;
            }
        }

        return false;
    }

    private static bool AreSame(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        one.Length == other.Length && Unsafe.AreSame(ref MemoryMarshal.GetReference(one), ref MemoryMarshal.GetReference(other));

    /// <summary>Advances to the specified request. Earlier requests have already been executed.</summary>
    private void MoveTo(int request)
    {
        for (; _next < request; _next++)
        {
            _start += RequestStream.GetLength(requests[_next], 0, requests[_next].Count);
        }
    }

    private SentRange GetRange(int first, int end) => new(
        (int)(_start + RequestStream.GetLength(requests[_next], 0, first)), (int)RequestStream.GetLength(requests[_next], first, end));
}
