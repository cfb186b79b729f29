using System.Buffers;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>Turns values into entries and back, with the serializers that are registered for the framework's HybridCache.</summary>
internal sealed class Serializers(IServiceProvider services, ILogger logger)
{
    private readonly ConcurrentDictionary<Type, object> _byType = new();

    /// <summary>Returns the entry of a value, or logs why it has none. The entry of an immutable value keeps the object itself.</summary>
    public Entry? Write<T>(T value, EntryPolicy policy)
    {
        if (value is null)
        {
            return Entry.NewValue(data: null);
        }

        if (!Traits<T>.IsImmutable)
        {
            return Serialize(value, isRequired: true);
        }

        // An immutable value that stays in this process is serialized only to measure it for the memory cache.
        var entry = policy.WritesShared
            ? Serialize(value, isRequired: true)
            : (policy is { WritesPrivate: true, LocalSize: null } ? Serialize(value, isRequired: false) : null) ?? Entry.NewObject();
        entry?.SharedValue = new StrongBox<T>(value);
        return entry;
    }

    /// <summary>Reads the value of an entry. Another version of the application may have written it with another type.</summary>
    public Lookup<T> Read<T>(Entry entry)
    {
        if (entry.IsNull)
        {
            return new(IsFound: default(T) is null, default!);
        }

        if (entry.SharedValue is StrongBox<T> shared)
        {
            return new(IsFound: true, shared.Value!);
        }

        if (!entry.HasValue)
        {
            return default;
        }

        try
        {
            // The framework's serializer of byte[] may return the array that it is given, which belongs to the near cache.
            var value = Of<T>().Deserialize(new ReadOnlySequence<byte>(typeof(T) == typeof(byte[]) ? [.. entry.Data] : entry.Data));
            if (Traits<T>.IsImmutable)
            {
                entry.SharedValue ??= new StrongBox<T>(value);
            }

            return new(IsFound: true, value);
        }
        catch (Exception exception)
        {
            HybridCacheLog.NotDeserialized(logger, typeof(T), exception);
            return default;
        }
    }

    /// <summary>A serializer of the type itself comes first, then the factories, the last registered first.</summary>
    private static IHybridCacheSerializer<T> Find<T>(IServiceProvider services) =>
        services.GetService<IHybridCacheSerializer<T>>() ?? services.GetServices<IHybridCacheSerializerFactory>().Reverse()
            .Select(factory => factory.TryCreateSerializer<T>(out var serializer) ? serializer : null)
            .First(serializer => serializer is not null)!;

    private Entry? Serialize<T>(T value, bool isRequired)
    {
        try
        {
            var buffer = new ArrayBufferWriter<byte>();
            Of<T>().Serialize(value, buffer);
            return Entry.NewValue(buffer.WrittenSpan.ToArray());
        }
        catch (Exception exception)
        {
            if (isRequired)
            {
                HybridCacheLog.NotSerialized(logger, typeof(T), exception);
            }

            return null;
        }
    }

    private IHybridCacheSerializer<T> Of<T>() =>
        (IHybridCacheSerializer<T>)_byType.GetOrAdd(typeof(T), static (_, provider) => Find<T>(provider), services);

    private static class Traits<T>
    {
        public static readonly bool IsImmutable = typeof(T) == typeof(string)
            || !RuntimeHelpers.IsReferenceOrContainsReferences<T>()
            || ((Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T)) is { IsSealed: true } type
                && type.GetCustomAttribute<ImmutableObjectAttribute>() is { Immutable: true });
    }
}

/// <summary>A value, which may be null, or with <see langword="default"/> the lack of one.</summary>
internal readonly record struct Lookup<T>(bool IsFound, T Value);
