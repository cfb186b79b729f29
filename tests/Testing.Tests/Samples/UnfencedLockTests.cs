using RedisLib;
using RedisLib.Locks;
using RedisTopologies;

namespace Testing.Tests.Samples;

/// <summary>
/// Isolates the Raft leader while Ada holds the lock on a seat, so that her lease expires and Bob acquires the lock from the new leader.
/// Both have read the seat before either writes it, and Ada writes first. In this order, checking the token only on writes isn't enough.
/// </summary>
[Collection(nameof(SampleTopologies))]
[Trait("Duration", "Long")]
public sealed class UnfencedLockTests(SampleTopologies topologies)
{
    [Theory]
    [MemberData(nameof(SampleTopologies.Runs), MemberType = typeof(SampleTopologies))]
    public async Task A_lock_without_fencing_sells_a_seat_twice(int run) =>
        Assert.Equal(["Ada", "Bob"], await GetConfirmedCustomersAsync($"A{run}", office => office.BookAsync));

    [Theory]
    [MemberData(nameof(SampleTopologies.Runs), MemberType = typeof(SampleTopologies))]
    public async Task A_fencing_token_sells_a_seat_once(int run) =>
        Assert.Equal(["Bob"], await GetConfirmedCustomersAsync($"B{run}", office => office.BookWithFencingAsync));

    private async Task<string[]> GetConfirmedCustomersAsync(string seat, Func<BoxOffice, Func<string, string, Task<bool>>> version)
    {
        var raft = topologies.Raft;
        await raft.RecoverAsync();
        await using var redis = RedisConnection.Create(raft.Options);
        var seats = new SeatTable();
        var locks = new RedisLocks(redis);
        Booking Book(string customer) => new(verifyCard => version(new BoxOffice(locks, seats, verifyCard))(seat, customer));

        var (ada, bob) = (Book("Ada"), Book("Bob"));
        await ada.RunUntilCardCheckAsync();
        await using (await raft.InjectAsync(Fault.PartitionPrimary()))
        {
            await bob.RunUntilCardCheckAsync();
        }

        (string Name, bool IsConfirmed)[] results = [("Ada", await ada.FinishAsync()), ("Bob", await bob.FinishAsync())];
        Assert.Equal("Bob", seats.GetCustomer(seat));
        return [.. results.Where(result => result.IsConfirmed).Select(result => result.Name)];
    }

    /// <summary>Runs a booking in two steps by holding back the response of the payment provider.</summary>
    private sealed class Booking(Func<Func<string, Task>, Task<bool>> book)
    {
        private readonly TaskCompletionSource _requested = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _verified = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private Task<bool>? _result;

        public async Task RunUntilCardCheckAsync()
        {
            _result = book(_ =>
            {
                _requested.SetResult();
                return _verified.Task;
            });

            // Rethrow the exception if the booking fails first.
            await await Task.WhenAny(_requested.Task, _result);
        }

        public Task<bool> FinishAsync()
        {
            _verified.SetResult();
            return _result!;
        }
    }
}
