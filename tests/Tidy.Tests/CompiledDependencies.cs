using System.Text.RegularExpressions;
using Mono.Cecil;

namespace Tidy.Tests;

/// <summary>Reads which types of the compiled hosting package use which others, in signatures and in method bodies.</summary>
internal static partial class CompiledDependencies
{
    private const string NamespacePrefix = "RedisTopologies.";

    /// <summary>The directories that declare each public type, whose namespace doesn't indicate its directory.</summary>
    private static readonly ILookup<string, string> Declarations = Repository.CSharp("Hosting/")
        .SelectMany(file => Declaration().Matches(Repository.Read(file)), (file, match) => (Name: match.Groups["name"].Value, File: file))
        .ToLookup(type => type.Name, type => type.File[..type.File.LastIndexOf('/')], StringComparer.Ordinal);

    /// <summary>Gets the dependencies between top-level types. Lambdas and nested types count as part of the enclosing type.</summary>
    public static IReadOnlyList<(SourceType From, SourceType To)> OfHosting { get; } = Read();

    private static List<(SourceType From, SourceType To)> Read()
    {
        using var module = ModuleDefinition.ReadModule(Path.Combine(AppContext.BaseDirectory, "RedisTopologies.Hosting.dll"));
        var dependencies =
            from type in module.GetTypes()
            let source = Locate(type)
            from used in GetReferences(type).SelectMany(GetTypes)
            where used.Scope == module
            let target = Locate(used)
            where source is not null && target is not null
            select (source, target);
        return [.. dependencies.Distinct()];
    }

    private static IEnumerable<object?> GetReferences(TypeDefinition type) =>
    [
        type.BaseType, .. type.Interfaces.Select(one => one.InterfaceType), .. type.Fields, .. type.Methods,
        .. type.Methods.Where(method => method.HasBody).SelectMany<MethodDefinition, object?>(method =>
        [
            .. method.Body.Instructions.Select(instruction => instruction.Operand),
            .. method.Body.Variables.Select(variable => variable.VariableType),
            .. method.Body.ExceptionHandlers.Select(handler => handler.CatchType),
        ]),
    ];

    private static IEnumerable<TypeReference> GetTypes(object? reference) => reference switch
    {
        GenericParameter => [],
        GenericInstanceType type => type.GenericArguments.Append(type.ElementType).SelectMany(GetTypes),
        TypeSpecification type => GetTypes(type.ElementType),
        TypeReference type => [type],
        GenericInstanceMethod method => method.GenericArguments.SelectMany(GetTypes).Concat(GetTypes(method.ElementMethod)),
        MethodReference method =>
            method.Parameters.Select(one => one.ParameterType).Concat([method.DeclaringType, method.ReturnType]).SelectMany(GetTypes),
        FieldReference field => GetTypes(field.DeclaringType).Concat(GetTypes(field.FieldType)),
        _ => [],
    };

    /// <summary>Returns the location of a type, or null if it's generated or linked from outside the project.</summary>
    private static SourceType? Locate(TypeReference type) => type switch
    {
        { DeclaringType: { } outer } => Locate(outer),
        _ when type.Namespace.StartsWith($"{NamespacePrefix}Hosting", StringComparison.Ordinal) =>
            new(type.Namespace[NamespacePrefix.Length..].Replace('.', '/'), type.Name),
        _ when Declarations[type.Name.Split('`')[0]].ToArray() is [_, ..] parts => new(parts.Aggregate(GetCommonParent), type.Name),
        _ => null,
    };

    private static string GetCommonParent(string first, string second) =>
        string.Join('/', first.Split('/').Zip(second.Split('/')).TakeWhile(pair => pair.First == pair.Second).Select(pair => pair.First));

    [GeneratedRegex(
        @"(?m)^(public|internal)[a-z ]* (class|record|struct|enum|interface) (?<name>[A-Z]\w*)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex Declaration();
}

/// <summary>Identifies a type by its name and by the directory of its source, such as <c>Hosting/Network/Relay</c>.</summary>
internal sealed record SourceType(string Directory, string Name)
{
    public string[] Path => Directory.Split('/');

    public override string ToString() => $"{Directory}/{Name}";
}
