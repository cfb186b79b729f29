using System.Text.Json;

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Remembers the first item of each list that an API has returned, so that a route's parameter can name a real item.</summary>
internal sealed class KnownValues
{
    private const int MaxProperties = 50;
    private const int MaxValueLength = 64;

    private readonly List<(string Route, string Name, string Value)> _values = [];

    public void Add(string route, string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            _values.AddRange(
                from item in FindItems(document.RootElement).Take(1)
                from property in item.EnumerateObject().Take(MaxProperties)
                where property.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number && !Targets.IsSecretName(property.Name)
                let value = property.Value.ToString()
                where value.Length is > 0 and <= MaxValueLength
                select (route.TrimEnd('/'), property.Name, value));
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The response isn't valid JSON, or was truncated.
        }
    }

    /// <summary>Returns a value for a parameter, or null. For example, <c>productId</c> matches the <c>id</c> of its own list.</summary>
    /// <param name="list">The part of the route before the parameter.</param>
    /// <param name="name">The name of the parameter.</param>
    public string? Find(string list, string name) => (
        from known in _values
        let isOwn = known.Route.StartsWith(list, StringComparison.OrdinalIgnoreCase)
        let isExact = name.Equals(known.Name, StringComparison.OrdinalIgnoreCase)
        where isExact || (isOwn && name.EndsWith(known.Name, StringComparison.OrdinalIgnoreCase))
        orderby isOwn descending, isExact descending
        select known.Value).FirstOrDefault();

    /// <summary>Returns the same as <see cref="Find"/>, but hides a value that isn't an ID, because it may be personal data.</summary>
    public string? FindSavable(string list, string name) =>
        Find(list, name) is not { } value ? null : name.EndsWith("id", StringComparison.OrdinalIgnoreCase) ? value : Targets.Hidden;

    private static IEnumerable<JsonElement> FindItems(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Array => element.EnumerateArray().Where(item => item.ValueKind == JsonValueKind.Object),
        JsonValueKind.Object => element.EnumerateObject().SelectMany(property => FindItems(property.Value)),
        _ => [],
    };
}
