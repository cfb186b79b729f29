using System.Text;
using RedisLib.Caching;
using RedisLib.Caching.Hybrid;
using RedisLib.Resp;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Caching;

/// <summary>Tests sliding expiration renewal in scenarios that can't be reproduced with a real server.</summary>
public sealed class SlidingRenewalTests
{
    private readonly ManualClock _clock = new();
    private readonly List<string> _expireArguments = [];
    private TimeSpan _sliding = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task PEXPIRE_options_are_omitted_after_a_server_older_than_Redis_7_rejects_them()
    {
        await RefreshAsync(
            times: 2, () => throw new RedisServerException("ERR", "ERR wrong number of arguments for 'pexpire' command", default));

        Assert.Equal(["60000 GT", "60000", "60000"], _expireArguments);
    }

    [Fact]
    public async Task A_refresh_whose_reply_is_lost_is_sent_again()
    {
        await RefreshAsync(times: 1, () => throw new RedisUnavailableException("the master died", default, mayHaveBeenApplied: true));

        Assert.Equal(["60000 GT", "60000 GT"], _expireArguments);
    }

    [Fact]
    public async Task An_entry_overwritten_during_a_slow_refresh_gets_its_own_TTL_back()
    {
        await RefreshAsync(times: 1, () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(3));
            _sliding = TimeSpan.FromSeconds(5);
        });

        Assert.Equal(["60000 GT", "5000"], _expireArguments);
    }

    [Fact]
    public async Task Reads_leave_a_bounded_number_of_renewals_waiting_for_a_master()
    {
        var master = new TaskCompletionSource();
        var renewals = 0;
        var entry = RespValue.Aggregate(RespType.Array, [RespValue.Null, RespValue.Integer(_sliding.Ticks), RespValue.Integer(7)]);
        await using var server = new ScriptedTopology
        {
            ReplyGate = master.Task,
            Respond = command => command.Name == "HMGET" ? entry : RespValue.Integer(++renewals),
        };
        var cache = new RedisDistributedCache(server, "", _clock);
        for (var i = 0; i <= BackgroundRenewals.MaxCount; i++)
        {
            Assert.NotNull(await cache.GetAsync("key"));
        }

        Assert.Equal(BackgroundRenewals.MaxCount, renewals);
        master.SetResult();
        await Eventually.Is(async () => await cache.GetAsync("key") is not null && renewals > BackgroundRenewals.MaxCount);
    }

    [Fact]
    public async Task Local_reads_renew_a_hybrid_entry_after_its_TTL_margin_elapses()
    {
        var sent = new List<string>();
        await using var server = new ScriptedTopology { Respond = Respond };
        var entries = new EntryStore(server, "", _clock);
        var copy = Entry.NewValue([7]).With([], _sliding);

        entries.RenewIfDue("key", copy);
        _clock.Advance(TimeSpan.FromSeconds(14));
        entries.RenewIfDue("key", copy);
        Assert.Equal(["PTTL"], sent);

        _clock.Advance(TimeSpan.FromSeconds(1));
        entries.RenewIfDue("key", copy);
        Assert.Equal(["PTTL", "PTTL", "EVAL"], sent);

        RespValue Respond(RedisCommand command)
        {
            sent.Add(command.Name);
            return RespValue.Integer(75_000 - (long)_clock.GetElapsedTime(0).TotalMilliseconds);
        }
    }

    [Fact]
    public async Task A_hybrid_entry_whose_renewal_has_failed_is_renewed_by_the_next_read()
    {
        var sent = new List<string>();
        await using var server = new ScriptedTopology { Respond = Respond };
        var entries = new EntryStore(server, "", _clock);
        var copy = Entry.NewValue([7]).With([], _sliding);

        entries.RenewIfDue("key", copy);
        entries.RenewIfDue("key", copy);

        Assert.Equal(["PTTL", "PTTL", "EVAL"], sent);

        RespValue Respond(RedisCommand command)
        {
            sent.Add(command.Name);
            return sent.Count > 1 ? RespValue.Integer(1) : throw new RedisServerException("LOADING", "LOADING the data", default);
        }
    }

    /// <summary>Refreshes an entry as a user who can't run scripts.</summary>
    private async Task RefreshAsync(int times, Action onFirstExpire)
    {
        await using var server = new ScriptedTopology { Respond = Respond };
        var cache = new RedisDistributedCache(server, "", _clock);
        for (var i = 0; i < times; i++)
        {
            await cache.RefreshAsync("key");
        }

        RespValue Respond(RedisCommand command)
        {
            if (command.Name == "HMGET")
            {
                return RespValue.Aggregate(RespType.Array, [RespValue.Null, RespValue.Integer(_sliding.Ticks)]);
            }

            if (command.Name == "EVAL")
            {
                throw new RedisServerException("NOPERM", "NOPERM this user has no permissions to run the 'eval' command", default);
            }

            _expireArguments.Add(
                string.Join(' ', Enumerable.Range(1, command.ArgumentCount - 1).Select(i => Encoding.UTF8.GetString(command.Argument(i)))));
            if (_expireArguments.Count == 1)
            {
                onFirstExpire();
            }

            return RespValue.Integer(1);
        }
    }
}
