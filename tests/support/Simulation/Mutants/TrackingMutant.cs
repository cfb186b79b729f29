using RaftNode.Server.Features;
using RaftNode.Server.Features.Raft;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;

namespace Simulation.Mutants;

/// <summary>The base class for mutants that intercept invalidations between a server's tracking table and its leased near caches.</summary>
internal abstract class TrackingMutant : Mutant
{
    private readonly List<Relay> _relays = [];

    public override bool NeedsCaches => true;

    public override void AfterIteration(ServerContext server)
    {
        foreach (var session in server.Sessions.All)
        {
            if (RaftSession.Get(session).Cache is { } cache && !_relays.Exists(relay => relay.Cache == cache))
            {
                _relays.Add(new Relay(this, server, cache, session.Socket.RemoteAddress));
                server.Tracking.Remove(cache);
                server.Tracking.Add(_relays[^1], session);
            }
        }

        foreach (var lost in _relays.FindAll(relay => relay.Server == server && relay.Cache.Owner is null))
        {
            Lose(lost);
            if (!lost.Cache.HasLease)
            {
                server.Tracking.Remove(lost);
                _relays.Remove(lost);
            }
        }
    }

    /// <summary>Determines whether an invalidation should be dropped.</summary>
    protected virtual bool Drops(Relay relay, Session? changer) => false;

    protected virtual void Invalidate(LeasedCache cache, ReadOnlySpan<byte> key, Session? changer) => cache.Invalidate(key, changer);

    /// <summary>Called when a near cache has lost its connection.</summary>
    protected virtual void Lose(Relay relay)
    {
    }

    internal sealed class NoLoop : TrackingMutant
    {
        protected override bool Drops(Relay relay, Session? changer) => changer?.Socket.RemoteAddress == relay.Address;
    }

    internal sealed class SilentExpiry : TrackingMutant
    {
        protected override bool Drops(Relay relay, Session? changer) => changer is null && relay.Server.Tracking.Table.MaxKeys == 0;
    }

    internal sealed class UnawaitedOverflow : TrackingMutant
    {
        protected override void Invalidate(LeasedCache cache, ReadOnlySpan<byte> key, Session? changer)
        {
            // The lock key is the only cached key that expires, so any other invalidation without a writer is a table eviction.
            var end = cache.Lease.ExpiresAt;
            cache.Lease.ExpiresAt = changer is null && !key.SequenceEqual("x0"u8) ? TimeSpan.Zero : end;
            cache.Invalidate(key, changer);
            cache.Lease.ExpiresAt = end;
        }
    }

    internal sealed class LeaseEndsAtLoss : TrackingMutant
    {
        protected override void Lose(Relay relay) => relay.Cache.Lease.ExpiresAt = TimeSpan.Zero;
    }

    internal sealed class TrackingEndsAtLoss : TrackingMutant
    {
        protected override void Lose(Relay relay)
        {
            foreach (var client in relay.Server.Sessions.All.Select(relay.Server.Tracking.Find))
            {
                if (ReferenceEquals(client?.SharedCache, relay))
                {
                    client.SharedCache = null;
                }
            }
        }
    }

    /// <summary>A proxy that replaces a near cache in the tracking table so that the mutant can intercept its invalidations.</summary>
    protected sealed record Relay(TrackingMutant Defect, ServerContext Server, LeasedCache Cache, string Address) : IKeyCache
    {
        public void Invalidate(ReadOnlySpan<byte> key, Session? changer)
        {
            if (!Defect.Drops(this, changer))
            {
                Defect.Invalidate(Cache, key, changer);
            }
        }

        public void InvalidateAll() => Cache.InvalidateAll();
    }
}
