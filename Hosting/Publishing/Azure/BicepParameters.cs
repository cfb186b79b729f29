using System.Text;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>The parameters of a Bicep file, and what the manifest has azd fill in for them.</summary>
internal sealed class BicepParameters
{
    private readonly SortedDictionary<string, (string Expression, bool IsSecret)> _parameters = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, string>> Values =>
        _parameters.Select(parameter => KeyValuePair.Create(parameter.Key, parameter.Value.Expression));

    /// <summary>The name of the parameter that has the value of an expression of the manifest.</summary>
    public string Of(string expression, bool isSecret = false)
    {
        var name = BicepText.Identifier(expression);
        _parameters[name] = (expression, isSecret || (_parameters.TryGetValue(name, out var known) && known.IsSecret));
        return name;
    }

    /// <summary>Returns the Bicep declarations of the parameters.</summary>
    public override string ToString()
    {
        var text = new StringBuilder("param location string = resourceGroup().location\n");
        foreach (var (name, (_, isSecret)) in _parameters)
        {
            text.Append(isSecret ? "@secure()\n" : string.Empty).Append("param ").Append(name).Append(" string\n");
        }

        return text.ToString();
    }
}
