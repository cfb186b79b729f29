using System.Text;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Collects the parameters of a Bicep file and the manifest expressions that azd evaluates to get their values.</summary>
internal sealed class BicepParameters
{
    private readonly SortedDictionary<string, Parameter> _parameters = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, string>> Values =>
        _parameters.Select(parameter => KeyValuePair.Create(parameter.Key, parameter.Value.Expression));

    /// <summary>Declares a Bicep parameter for a manifest expression and returns the parameter's name.</summary>
    /// <param name="expression">The manifest expression, such as <c>{cache-password.value}</c>.</param>
    /// <param name="isSecret">Whether Azure must keep the value out of the deployment history.</param>
    /// <param name="defaultValue">
    /// A Bicep expression for the default value, or null for a required parameter. Parameters that this package adds to every app need a
    /// default, because azd may combine a new Bicep file with a parameter file that <c>azd infra gen</c> saved earlier.
    /// </param>
    public string Declare(string expression, bool isSecret = false, string? defaultValue = null)
    {
        var name = BicepText.ToIdentifier(expression);
        _parameters[name] = new(expression, isSecret || _parameters.GetValueOrDefault(name) is { IsSecret: true }, defaultValue);
        return name;
    }

    /// <summary>Returns the Bicep declarations of the parameters.</summary>
    public override string ToString()
    {
        var text = new StringBuilder("param location string = resourceGroup().location\n");
        foreach (var (name, (_, isSecret, defaultValue)) in _parameters)
        {
            text.Append(isSecret ? "@secure()\n" : string.Empty).Append("param ").Append(name).Append(" string")
                .Append(defaultValue is null ? "\n" : $" = {defaultValue}\n");
        }

        return text.ToString();
    }

    private sealed record Parameter(string Expression, bool IsSecret, string? DefaultValue);
}
