using StackExchange.Redis;
using StackExchange.Redis.Availability;

namespace Resilience.Bench.App;

internal static partial class Setups
{
    static partial void AddCircuitBreaker(ConfigurationOptions options) =>
        options.CircuitBreaker = new CircuitBreaker.Builder { MinimumNumberOfFailures = 2 };
}
