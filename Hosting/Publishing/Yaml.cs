using System.Collections;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.EventEmitters;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Serializes dictionaries, lists and scalar values as YAML.</summary>
internal static class Yaml
{
    private static readonly ISerializer Serializer = new SerializerBuilder()
        .WithEventEmitter(next => new StringQuoter(next), where => where.OnBottom())
        .WithNewLine("\n").DisableAliases().WithIndentedSequences().Build();

    /// <summary>Gets a value that is serialized as an empty mapping (<c>{}</c>) instead of being omitted.</summary>
    public static object Empty { get; } = new();

    /// <summary>Creates an ordered YAML mapping, omitting entries whose value is null or an empty collection.</summary>
    public static IReadOnlyDictionary<string, object> Map(params ReadOnlySpan<(string Key, object? Value)> entries)
    {
        var map = new OrderedDictionary<string, object>(StringComparer.Ordinal);
        foreach (var (key, value) in entries)
        {
            if (value is not null and not ICollection { Count: 0 })
            {
                map.Add(key, value);
            }
        }

        return map;
    }

    public static IReadOnlyDictionary<string, object> Map<T>(IEnumerable<T> items, Func<T, (string Key, object? Value)> entry) =>
        Map([.. items.Select(entry)]);

    public static string Write(object document) => Serializer.Serialize(document);

    /// <summary>Serializes multiple YAML documents, separated by <c>---</c>.</summary>
    public static string Write(IEnumerable<object> documents) => string.Join("---\n", documents.Select(Write));

    /// <summary>
    /// Quotes every string that a YAML parser might read as another type. Parsers disagree on whether values such as <c>80412e7</c>,
    /// <c>0o17</c>, <c>22:22</c> and <c>no</c> are strings, numbers, dates or Booleans.
    /// </summary>
    private sealed class StringQuoter(IEventEmitter next) : ChainedEventEmitter(next)
    {
        private static readonly HashSet<string> Keywords = new(StringComparer.OrdinalIgnoreCase)
        {
            "y", "n", "yes", "no", "on", "off", "true", "false", "null",
        };

        public override void Emit(ScalarEventInfo eventInfo, IEmitter emitter)
        {
            if (eventInfo.Source.Value is string text)
            {
                eventInfo.Style = IsPlain(text) ? ScalarStyle.Any : ScalarStyle.DoubleQuoted;
            }

            base.Emit(eventInfo, emitter);
        }

        private static bool IsPlain(string text) => text is [var first, ..]
            && (char.IsAsciiLetter(first) || first is '/' or '$')
            && !text.AsSpan().ContainsAnyExceptInRange(' ', '~')
            && !Keywords.Contains(text);
    }
}
