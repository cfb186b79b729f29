using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Creates secret parameters that get their values from the AppHost's configuration. The parameters aren't added to the model.
/// </summary>
internal static class SecretParameter
{
    public static ParameterResource Create(IDistributedApplicationBuilder builder, string name) => new(
        name,
        _ => FindValue(builder.Configuration, name)
            ?? throw new MissingParameterValueException($"The parameter {name} has no value. Set Parameters:{name}."),
        secret: true);

    /// <summary>
    /// Returns the configuration keys for a parameter. The second key uses underscores because most shells don't allow hyphens in variable
    /// names.
    /// </summary>
    public static string[] GetKeys(string name) => [$"Parameters:{name}", $"Parameters:{name.Replace('-', '_')}"];

    /// <summary>Returns the configured value of a parameter, or null if it's missing or empty.</summary>
    public static string? FindValue(IConfiguration configuration, string name) =>
        GetKeys(name).Select(key => configuration[key]).FirstOrDefault(value => !string.IsNullOrEmpty(value));
}
