using System.Buffers;
using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>Serializes and deserializes cache entries, using the serializers registered for HybridCache.</summary>
internal sealed class Serializers(IServiceProvider services, ILogger logger)
{
    private readonly ConcurrentDictionary<Type, object> _byType = new();

    /// <summary>
    /// Creates an entry for a value. Logs an error and returns null if serialization fails. An entry for an immutable value also keeps the
    /// original object.
    /// </summary>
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

        // A local-only immutable value is serialized only to measure its size for the memory cache.
        var entry = policy.WritesShared
            ? Serialize(value, isRequired: true)
            : (policy is { WritesLocalOnly: true, LocalSize: null } ? Serialize(value, isRequired: false) : null) ?? Entry.NewObject();
        entry?.SharedValue = new StrongBox<T>(value);
        return entry;
    }

    /// <summary>
    /// Deserializes an entry's value. Failure is treated as a cache miss, because another version of the app may have stored a different
    /// type.
    /// </summary>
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
            // Copy the data for byte[] values. The built-in serializer can return its input array, which the near cache owns.
            var value = GetSerializer<T>()
                .Deserialize(new ReadOnlySequence<byte>(typeof(T) == typeof(byte[]) ? [.. entry.Data] : entry.Data));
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

    /// <summary>
    /// Finds the serializer for a type. A serializer registered for the type takes precedence, followed by the factories in reverse
    /// registration order.
    /// </summary>
    private static IHybridCacheSerializer<T> Find<T>(IServiceProvider services) =>
        services.GetService<IHybridCacheSerializer<T>>() ?? services.GetServices<IHybridCacheSerializerFactory>().Reverse()
            .Select(factory => factory.TryCreateSerializer<T>(out var serializer) ? serializer : null)
            .First(serializer => serializer is not null)!;

    private Entry? Serialize<T>(T value, bool isRequired)
    {
        try
        {
            var buffer = new ArrayBufferWriter<byte>();
            GetSerializer<T>().Serialize(value, buffer);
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

    private IHybridCacheSerializer<T> GetSerializer<T>() =>
        (IHybridCacheSerializer<T>)_byType.GetOrAdd(typeof(T), static (_, provider) => Find<T>(provider), services);

    private static class Traits<T>
    {
        public static readonly bool IsImmutable = typeof(T) == typeof(string)
            || !RuntimeHelpers.IsReferenceOrContainsReferences<T>()
            || ((Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T)) is { IsSealed: true } type
                && type.GetCustomAttribute<ImmutableObjectAttribute>() is { Immutable: true });
    }
}

/// <summary>
/// The result of a cache lookup. The value can be null even if it was found. The <see langword="default"/> instance represents a miss.
/// </summary>
internal readonly record struct Lookup<T>(bool IsFound, T Value);
