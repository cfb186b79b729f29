namespace DrillApps;

internal abstract partial class SampleApp
{
    partial void AddResilience(WebApplicationBuilder builder)
    {
        if (HasFix("resilience"))
        {
            builder.AddRedisResilience(options =>
            {
                options.CacheKeyPrefixes.Add(CachePrefix);
                options.DeferInvalidations = true;
            });
        }
    }
}
