using System.Collections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Logs the cache settings on which a drill's advice depends. It only observes the options when the app reads them.</summary>
internal static class SettingsReport
{
    private static readonly Dictionary<string, string[]> Properties = new()
    {
        ["RedisCacheOptions"] = ["InstanceName"],
        ["RedisResilienceOptions"] = ["CacheKeyPrefixes", "DisposableCaches", "DeferInvalidations"],
    };

    public static void Add(IServiceCollection services)
    {
        var types = services.Select(service => service.ServiceType)
            .Where(type => type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IConfigureOptions<>))
            .Select(type => type.GenericTypeArguments[0]).Where(type => Properties.ContainsKey(type.Name)).Distinct().ToList();
        Console.WriteLine($"Redis drill: AddRedisResilience is \"{types.Exists(type => type.Name == "RedisResilienceOptions")}\".");
        foreach (var type in types)
        {
            Action<object> log = options => Guard.Run(() => Log(options));
            var observer = Activator.CreateInstance(typeof(PostConfigureOptions<>).MakeGenericType(type), null, log);
            services.AddSingleton(typeof(IPostConfigureOptions<>).MakeGenericType(type), observer);
        }
    }

    private static void Log(object options)
    {
        foreach (var name in Properties[options.GetType().Name])
        {
            foreach (var value in options.Get(name) as IList ?? new[] { options.Get(name) })
            {
                Console.WriteLine($"Redis drill: {name} is \"{value}\".");
            }
        }
    }
}
