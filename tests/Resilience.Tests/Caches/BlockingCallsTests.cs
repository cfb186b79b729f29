using RedisTopologies.Resilience.Caches;

namespace Resilience.Tests.Caches;

public sealed class BlockingCallsTests
{
    [Fact]
    public Task A_call_runs_inline_only_until_one_fails_on_that_thread() => CacheApp.OnNewThreadAsync(() =>
    {
        Assert.Same(Thread.CurrentThread, GetInlineThread());

        Assert.True(BlockingCalls.RunInline<int>(() => throw new IOException()).IsFaulted);

        Assert.NotSame(Thread.CurrentThread, GetInlineThread());
        Assert.NotSame(Thread.CurrentThread, GetInlineThread());

        static Thread GetInlineThread() => BlockingCalls.RunInline(() => Thread.CurrentThread).GetAwaiter().GetResult();
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_dedicated_thread_is_replaced_after_a_failure(bool isInline)
    {
        HashSet<Thread> threads = [];
        for (var i = 0; i <= BlockingCalls.MaxThreads; i++)
        {
            var call = isInline
                ? BlockingCalls.Factory.StartNew(() => BlockingCalls.RunInline(Fail)).Unwrap()
                : BlockingCalls.Factory.StartNew(Fail);
            await Assert.ThrowsAsync<IOException>(() => call.WaitAsync(CacheApp.Patient));
        }

        Assert.Equal(BlockingCalls.MaxThreads + 1, threads.Count);
        Assert.True(await Task.Run(() => threads.All(thread => thread.Join(BlockingCalls.IdleTimeout / 2))));

        int Fail()
        {
            threads.Add(Thread.CurrentThread);
            throw new IOException();
        }
    }
}
