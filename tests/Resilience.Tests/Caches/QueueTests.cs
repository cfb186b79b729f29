using Microsoft.Extensions.Time.Testing;
using RedisTopologies.Resilience.Caches;

namespace Resilience.Tests.Caches;

public sealed class QueueTests
{
    private static readonly Invalidation Deletion = new("key", () => Task.CompletedTask);

    [Fact]
    public void A_key_is_never_trusted_while_a_late_write_can_have_made_it_stale()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var (random, queue, isStale) = (new Random(seed), new InvalidationQueue(10, _ => { }), false);
            List<(InvalidationQueue.Ticket Ticket, bool Deletes, bool HasRun)> writes = [];
            for (var step = 0; step < 20 || queue.Count > 0; step++)
            {
                writes.AddRange(queue.Take(random.Next(2)).Select(ticket => (ticket, true, false)));
                if (step < 20 && random.Next(3) == 0)
                {
                    writes.Add((queue.TryAdd(Deletion)!.Value, random.Next(2) == 0, false));
                }
                else if (writes.Count > 0)
                {
                    // A write runs in one step, and its reply arrives in a later one.
                    var write = writes[random.Next(writes.Count)];
                    writes.Remove(write);
                    if (write.HasRun)
                    {
                        queue.End(write.Ticket, write.Deletes);
                    }
                    else
                    {
                        isStale = !write.Deletes;
                        writes.Add(write with { HasRun = true });
                    }
                }

                Assert.True(step < 1000 && (!isStale || queue.Covers("key")), $"Seed {seed}, step {step}");
            }
        }
    }

    [Fact]
    public void A_long_key_takes_several_places()
    {
        var queue = new InvalidationQueue(10, _ => { });
        var ticket = queue.TryAdd(Deletion with { Name = new string('k', 10_000) });

        Assert.Null(queue.TryAdd(Deletion));
        queue.End(ticket!.Value, invalidated: true);
        Assert.NotNull(queue.TryAdd(Deletion));
    }

    [Fact]
    public void A_quarantine_restarts_with_each_overflow_and_ends_when_old_entries_have_expired()
    {
        var clock = new FakeTimeProvider();
        var quarantine = new Quarantine(TimeSpan.FromHours(2), clock);
        quarantine.Restart();
        quarantine.Release("key", quarantine.Generation);
        Assert.False(quarantine.Covers("key"));

        clock.Advance(TimeSpan.FromHours(1));
        quarantine.Restart();
        clock.Advance(TimeSpan.FromHours(1));
        Assert.True(quarantine.Covers("key"));

        clock.Advance(TimeSpan.FromHours(1));
        Assert.False(quarantine.Covers("key"));
    }
}
