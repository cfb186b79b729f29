using System.Globalization;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Workloads;

/// <summary>Combines the workload options from the AppHost's code with those in the <c>Workloads</c> configuration section.</summary>
internal static class WorkloadReader
{
    public const string Section = "Workloads";

    private static readonly string[] Keys = [.. typeof(WorkloadOptions).GetProperties().Select(property => property.Name)];

    /// <summary>Returns the effective options of every topology and app, keyed by resource name.</summary>
    /// <exception cref="DistributedApplicationException">An option is unknown or has an invalid value.</exception>
    public static IReadOnlyDictionary<string, WorkloadOptions> ReadAll(
        IEnumerable<IResource> resources, IConfiguration configuration, PublicationLog log)
    {
        var root = configuration.GetSection(Section);
        var workloads = resources.Where(one => one is RedisTopologyResource || ServiceReader.IsService(one))
            .ToDictionary(resource => resource.Name, resource => Read(resource, configuration), StringComparer.OrdinalIgnoreCase);

        // This is only a warning, because an AppHost can add resources conditionally.
        foreach (var unknown in root.GetChildren().ExceptBy(
            [SettingsReader.DefaultsSection, .. workloads.Keys], child => child.Key, StringComparer.OrdinalIgnoreCase))
        {
            log.WarnIgnored(unknown.Path, "The section", $"Its name must be Defaults or one of {string.Join(", ", workloads.Keys)}.");
        }

        return workloads;
    }

    /// <summary>Returns the effective options of a topology or app.</summary>
    /// <exception cref="DistributedApplicationException">An option is unknown or has an invalid value.</exception>
    public static WorkloadOptions Read(IResource resource, IConfiguration configuration)
    {
        var root = configuration.GetSection(Section);
        var defaults = Read(root.GetSection(SettingsReader.DefaultsSection));
        var inCode = resource.Annotations.OfType<WorkloadAnnotation>().Select(annotation => annotation.Options);
        var options = inCode.Append(Read(root.GetSection(resource.Name))).Aggregate(defaults, Merge);
        WorkloadValidator.Validate(options, $"{resource.Name}: ");
        return options;
    }

    /// <summary>Returns options in which the values of <paramref name="upper"/> take precedence. Lists are combined.</summary>
    private static WorkloadOptions Merge(WorkloadOptions lower, WorkloadOptions upper)
    {
        var merged = new WorkloadOptions();
        foreach (var property in typeof(WorkloadOptions).GetProperties())
        {
            var (first, second) = (property.GetValue(lower), property.GetValue(upper));
            if (property.GetValue(merged) is List<string> list)
            {
                list.AddRange(((IList<string>)first!).Union((IList<string>)second!, StringComparer.Ordinal).OfType<string>());
            }
            else if (property.CanWrite)
            {
                property.SetValue(merged, second ?? first);
            }
        }

        foreach (var (key, value) in lower.NodeSelector.Concat(upper.NodeSelector))
        {
            merged.NodeSelector[key] = value;
        }

        return merged;
    }

    private static WorkloadOptions Read(IConfigurationSection section)
    {
        var options = new WorkloadOptions();
        foreach (var setting in section.GetChildren())
        {
            var key = Array.Find(Keys, key => key.Equals(setting.Key, StringComparison.OrdinalIgnoreCase))
                ?? throw InvalidSetting(setting, $"unknown setting. Valid settings are {string.Join(", ", Keys)}");
            var property = typeof(WorkloadOptions).GetProperty(key)!;
            switch (property.GetValue(options))
            {
                case List<string> list:
                    list.AddRange(ReadList(setting));
                    break;
                case IDictionary<string, string> labels:
                    ReadLabels(setting, labels);
                    break;
                default:
                    property.SetValue(options, ReadValue(setting, property.PropertyType));
                    break;
            }
        }

        WorkloadValidator.Validate(options, $"{section.Path}:");
        return options;
    }

    /// <summary>Reads a list that is written either as an array or as comma-separated values.</summary>
    private static IEnumerable<string> ReadList(IConfigurationSection setting) =>
        setting.GetChildren().Prepend(setting).SelectMany(item => item != setting && item.GetChildren().Any()
            ? throw InvalidSetting(item, "each item of the list must be a string, not an array or an object")
            : item.Value?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? []);

    private static void ReadLabels(IConfigurationSection setting, IDictionary<string, string> labels)
    {
        if (!string.IsNullOrEmpty(setting.Value))
        {
            throw InvalidSetting(setting, $"each label needs its own key, as in {setting.Path}:disktype=ssd");
        }

        foreach (var label in setting.GetChildren())
        {
            labels[label.Key] = label.Value ?? throw InvalidSetting(label, "a label value must be a string");
        }
    }

    private static object? ReadValue(IConfigurationSection setting, Type type) => setting.Value?.Trim() switch
    {
        _ when setting.GetChildren().Any() => throw InvalidSetting(setting, "the setting must be a single value"),
        null or "" => null,
        var text when type == typeof(bool?) =>
            bool.TryParse(text, out var value) ? value : throw InvalidSetting(setting, $"'{text}' is not a Boolean. Use true or false"),
        var text when type == typeof(int?) => int.TryParse(text, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw InvalidSetting(setting, $"'{text}' is not a whole number"),
        var text => text,
    };

    private static DistributedApplicationException InvalidSetting(IConfigurationSection setting, string error) =>
        new($"{setting.Path}: {error}.");
}
