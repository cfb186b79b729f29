using StackExchange.Redis;
using StackExchange.Redis.Availability;

namespace DrillApps;

internal abstract partial class SampleApp
{
    static partial void AddBreaker(ConfigurationOptions options) =>
        options.CircuitBreaker = new CircuitBreaker.Builder { MinimumNumberOfFailures = 2 };
}
