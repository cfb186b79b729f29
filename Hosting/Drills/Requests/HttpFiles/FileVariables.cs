namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Replaces the variables whose values are known before a request is sent.</summary>
internal sealed class FileVariables(HttpEnvironment environment)
{
    /// <summary>The number of levels to which variables can refer to other variables.</summary>
    private const int MaxDepth = 8;

    /// <summary>The number of replacements in a file. Nested variables could otherwise take exponential time.</summary>
    private const int MaxReplacements = 50_000;

    /// <summary>The total length of the values and body files that a file uses, which bounds its memory.</summary>
    private const int MaxTotalLength = 16 * HttpFile.MaxLength;

    private readonly Dictionary<string, string> _definitions = new(StringComparer.Ordinal);
    private readonly SystemVariables _system = new(TimeProvider.System);
    private int _replacements;
    private long _totalLength;

    public void Define(IEnumerable<(string Name, string Value)> definitions)
    {
        foreach (var (name, value) in definitions)
        {
            _definitions[name] = value;
        }
    }

    /// <summary>Replaces the variables that have a value, and leaves the others.</summary>
    public string Expand(string text, bool usesEnvironment = true) => Expand(text, usesEnvironment, owner: null, depth: 0);

    /// <summary>Replaces the variables that have a value, and checks that the others will have one when the request is sent.</summary>
    /// <exception cref="UnusableRequestException">A variable has no value.</exception>
    public string Resolve(string text)
    {
        text = Expand(text);
        string[] errors = [.. Placeholder.FindAll(text).Distinct().Select(GetError).OfType<string>().Take(HttpFile.MaxListed)];
        return errors.Length == 0 ? text : throw new UnusableRequestException(string.Join("; ", errors));
    }

    /// <summary>Counts one replacement toward the limits of the file.</summary>
    public void CountReplacement(int length)
    {
        if (++_replacements > MaxReplacements || (_totalLength += length) > MaxTotalLength)
        {
            throw new UnusableRequestException("the file's variables and body files exceed 16 MB or 50,000 replacements");
        }
    }

    private string Expand(string text, bool usesEnvironment, string? owner, int depth)
    {
        var (length, index) = (text.Length, 0);
        return Placeholder.Replace(text, variable =>
        {
            var name = variable.Expression;
            var value = usesEnvironment ? GetValue(name) : _definitions.GetValueOrDefault(name);
            CountReplacement(value?.Length ?? owner?.Length ?? 0);
            if (value is null)
            {
                return owner is not null && name.StartsWith('$') ? $"{variable with { Key = $"{owner} {index++} {name}" }}" : null;
            }

            value = depth < MaxDepth
                ? Expand(value, usesEnvironment, name, depth + 1)
                : throw new UnusableRequestException($"the variable '{name}' refers to itself, or has more than {MaxDepth} levels");
            value = variable.IsEncoded ? Placeholder.Encode(value) : value;
            return (length += value.Length) <= HttpFile.MaxLength
                ? value
                : throw new UnusableRequestException("the text is longer than 1 MB after its variables have been replaced");
        });
    }

    /// <summary>Splits an expression such as <c>$dotenv KEY</c>. In <c>$dotenv %name</c>, the environment provides the key.</summary>
    private (string Source, string Key)? SplitLookup(string expression) =>
        expression.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var source, var key]
            ? (source.ToLowerInvariant(), key is ['%', .. var name] ? environment.GetValue(name) ?? name : key)
            : null;

    private string? GetValue(string expression) => SplitLookup(expression) switch
    {
        ("$processenv", var key) => environment.GetProcessVariable(key),
        ("$dotenv", var key) => environment.GetDotenvValue(key),
        (HttpEnvironment.Shared, var key) => environment.GetSharedValue(key),

        // A definition such as '@host = {{host}}' takes its value from the environment.
        _ => environment.GetOverride(expression)
            ?? (_definitions.TryGetValue(expression, out var value) && value != "{{" + expression + "}}" ? value : null)
            ?? environment.GetValue(expression),
    };

    private string? GetError(Placeholder variable)
    {
        // People paste tokens between the braces, so text that's too long for a name isn't quoted.
        const int maxNameLength = 31;
        var name = variable.Expression.Split(' ', '(')[0];
        return (SplitLookup(variable.Expression), RequestVariable.Parse(variable)) switch
        {
            (("$processenv", var key), _) => $"the environment variable {key} isn't set. Set it before you start the AppHost",
            (("$dotenv", var key), _) => $"{key} has no value. Add it to a .env file, or set that environment variable, for example in CI",
            (_, { } reference) => reference.IsValid ? null : $"the path into '{reference.Request}' isn't a valid JSONPath",
            _ when name.StartsWith('$') => _system.GetValue(variable) is null ? $"'{name}' isn't supported in this form" : null,
            _ when name.Length > maxNameLength && name.Any(char.IsAsciiDigit) => "the text in double braces isn't a defined variable",
            _ => environment.DescribeMissing(name),
        };
    }
}
