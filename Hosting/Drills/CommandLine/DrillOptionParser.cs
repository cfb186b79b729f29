using System.CommandLine;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Parses the options of a drill. All other arguments, including <c>--drill</c> itself, are left as unmatched tokens.</summary>
internal static class DrillOptionParser
{
    /// <summary>Parses the arguments. An argument that starts with <c>@</c> is not a response file.</summary>
    /// <exception cref="DistributedApplicationException">An option is repeated or has no value.</exception>
    public static ParseResult Parse(string[] args)
    {
        var command = new Command("apphost-drill") { TreatUnmatchedTokensAsErrors = false };
        foreach (var input in OptionNames.All)
        {
            command.Add(CreateOption(input, args));
        }

        var result = command.Parse(args, new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false });
        return result.Errors is [var error, ..] ? throw new DistributedApplicationException(error.Message) : result;
    }

    private static Option CreateOption(DrillInput input, string[] args)
    {
        var (name, isList) = ($"--{input.Name}", OptionNames.IsList(input.Name));
        Option option = input.IsSwitch ? new Option<bool>(name) : isList ? new Option<string[]>(name) : new Option<string>(name);
        option.Validators.Add(result =>
        {
            // Reject empty values, so that an unset shell variable can't disable an option such as --max-errors. Validate switches too,
            // because System.CommandLine reads '--yes=' and '--yes=no' as true.
            var values = args.Where(one => one.StartsWith($"{name}=", StringComparison.Ordinal)).Select(one => one[(name.Length + 1)..])
                .Concat(result.Tokens.Select(token => token.Value));
            if (!values.All(IsValue) || (!input.IsSwitch && result.Tokens.Count < result.IdentifierTokenCount))
            {
                result.AddError(
                    input.IsSwitch ? $"{name} accepts only true or false." : $"{name} needs a value, as in '{name} {input.Example}'.");
            }
            else if (!isList && result.IdentifierTokenCount > 1)
            {
                result.AddError($"{name} can be specified only once.");
            }
        });
        return option;

        bool IsValue(string text) =>
            input.IsSwitch ? bool.TryParse(text, out _) : !string.IsNullOrWhiteSpace(text) && text is not ['-', '-', ..];
    }
}
