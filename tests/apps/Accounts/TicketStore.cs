using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Caching.Distributed;

namespace Accounts;

/// <summary>Stores sessions in Redis, so that users are signed out when Redis loses its data.</summary>
internal sealed class TicketStore(IDistributedCache cache) : ITicketStore
{
    public static DistributedCacheEntryOptions Lifetime { get; } = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) };

    public async Task<string> StoreAsync(AuthenticationTicket ticket)
    {
        var key = $"ticket:{Guid.NewGuid()}";
        await RenewAsync(key, ticket);
        return key;
    }

    public Task RenewAsync(string key, AuthenticationTicket ticket) =>
        cache.SetAsync(key, TicketSerializer.Default.Serialize(ticket), Lifetime);

    public async Task<AuthenticationTicket?> RetrieveAsync(string key) =>
        await cache.GetAsync(key) is { } bytes ? TicketSerializer.Default.Deserialize(bytes) : null;

    public Task RemoveAsync(string key) => cache.RemoveAsync(key);
}
