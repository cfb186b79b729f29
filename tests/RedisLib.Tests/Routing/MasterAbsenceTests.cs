using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Routing;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Routing;

public sealed class MasterAbsenceTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public async Task A_call_waits_for_a_failover_and_only_a_second_once_the_master_has_stayed_away()
    {
        await using var peer = new ScriptedPeer(_ => Task.CompletedTask);
        await using var connection = new DeadMasterConnection(OptionsFor(peer.Endpoint));
        await connection.LookTwiceAsync();

        foreach (var seconds in new[] { 15, 1 })
        {
            var write = connection.WriteAsync("key", "value"u8.ToArray()).AsTask();
            _clock.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            await connection.LookTwiceAsync();
            Assert.False(write.IsCompleted);

            _clock.Advance(TimeSpan.FromSeconds(0.5));
            var failure = await Assert.ThrowsAsync<RedisUnavailableException>(() => write.WaitAsync(Eventually.DefaultDeadline));
            Assert.Contains($"waited {seconds}000 ms (OperationTimeout)", failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_refused_password_is_an_outage_at_once_and_the_next_loss_of_a_master_is_a_failover_again()
    {
        var absence = new MasterAbsence(OptionsFor(default));
        absence.Note(isRefused: true);
        Assert.True(absence.IsOutage);
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(RefreshIntervals.Unsettled, absence.Note(isRefused: false));

        absence.End();

        Assert.Equal(TimeSpan.Zero, absence.Note(isRefused: false));
        Assert.False(absence.IsOutage);
    }

    private RedisOptions OptionsFor(RedisEndpoint master) => new() { Mode = RedisMode.Raft, Endpoints = [master], TimeProvider = _clock };

    /// <summary>A connection whose topology refresh keeps returning a dead master and doesn't request an early refresh.</summary>
    private sealed class DeadMasterConnection : SingleMasterConnection
    {
        private int _looks;

        public DeadMasterConnection(RedisOptions options)
            : base(options.Validated(), NullLoggerFactory.Instance) => StartRefresh();

        public Task LookTwiceAsync()
        {
            var before = Volatile.Read(ref _looks);
            return Eventually.Is(() => Volatile.Read(ref _looks) > before + 2);
        }

        public override ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

        protected override Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _looks);
            Publish(new ServingNodes(Nodes.Get(Options.Endpoints[0]), [], []));
            return Task.FromResult(TimeSpan.FromHours(1));
        }
    }
}
