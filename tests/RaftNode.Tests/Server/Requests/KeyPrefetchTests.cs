using System.Runtime.Intrinsics.X86;
using System.Text;
using RaftNode.Server.Requests;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;

namespace RaftNode.Tests.Server.Requests;

public sealed class KeyPrefetchTests : IDisposable
{
    private readonly HashIndex<EntryLayout> _keys = new();
    private readonly List<Entry> _entries = [];

    public void Dispose()
    {
        _entries.ForEach(entry => entry.Free());
        _keys.Free();
    }

    [Fact]
    public void A_pipeline_is_prefetched_once_the_database_is_large()
    {
        Fill(KeyPrefetch.MinKeys - 1);
        AssertPrefetches(0, Gets(2));

        Fill(KeyPrefetch.MinKeys);
        AssertPrefetches(0, Gets(1));
        Assert.All([2, 16, 17, 1000], count => AssertPrefetches(count, Gets(count)));
    }

    [Fact]
    public void Requests_without_a_short_key_are_skipped_and_an_incomplete_one_ends_the_prefetch()
    {
        Fill(KeyPrefetch.MinKeys);

        AssertPrefetches(3, "*1\r\n$4\r\nPING\r\n" + Get(new string('k', 1000)) + Gets(4)[..^1]);
    }

    private static string Get(string key) => $"*2\r\n$3\r\nGET\r\n${key.Length}\r\n{key}\r\n";

    /// <summary>Returns a pipeline of GET requests. Every second request is for a key that doesn't exist.</summary>
    private static string Gets(int count) => string.Concat(Enumerable.Range(0, count).Select(number => Get($"key:{number}")));

    private void AssertPrefetches(int count, string requests) =>
        Assert.Equal(Sse.IsSupported ? count : 0, KeyPrefetch.Run(Encoding.ASCII.GetBytes(requests), _keys));

    private void Fill(int count)
    {
        while (_keys.Count < count)
        {
            var entry = Entry.Create(Encoding.ASCII.GetBytes($"key:{2 * _keys.Count}"), DataType.String, DataEncoding.Embedded, 0);
            _entries.Add(entry);
            _keys.Add(entry.Block, HashIndex<EntryLayout>.ComputeHash(entry.Key));
        }
    }
}
