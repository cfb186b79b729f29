using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Hosting.Tests.Model;

/// <summary>Checks the attributes from which the Aspire CLI generates the SDK for TypeScript AppHosts.</summary>
public sealed class ExportTests
{
    private static readonly MethodInfo[] Methods = ExtensionMethodsOf(typeof(RedisTopologyResource).Assembly);

    [Fact]
    public void Every_public_extension_method_is_exported_or_has_a_reason_not_to_be()
    {
        var publicMethods = Methods.Where(method => method.IsPublic && method.DeclaringType!.IsVisible).ToArray();

        Assert.NotEmpty(publicMethods);
        Assert.Empty(publicMethods
            .Where(method => ExportOf(method) is null && method.GetCustomAttribute<AspireExportIgnoreAttribute>()?.Reason is null)
            .Select(method => method.Name));
    }

    [Fact]
    public void Every_export_has_a_unique_id() =>
        Assert.Distinct(Methods.Where(method => ExportOf(method) is not null).Select(IdOf), StringComparer.Ordinal);

    /// <summary>
    /// Generated SDKs don't support overloads. If two exports on the same type have the same name, Aspire drops one of them.
    /// </summary>
    [Theory]
    [InlineData(typeof(RedisResource))]
    [InlineData(typeof(RedisSentinelResource))]
    [InlineData(typeof(RedisTopologyToolResource))]
    public void No_export_has_the_same_name_as_one_of_Aspire_on_the_same_resource(Type resource)
    {
        var ofAspire = ExtensionMethodsOf(typeof(IResource).Assembly).Concat(ExtensionMethodsOf(typeof(RedisResource).Assembly));

        Assert.Empty(NamesFor(resource, Methods).Intersect(NamesFor(resource, ofAspire), StringComparer.Ordinal));
    }

    private static MethodInfo[] ExtensionMethodsOf(Assembly assembly) =>
    [
        .. assembly.GetTypes()
            .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(method => method.IsDefined(typeof(ExtensionAttribute))),
    ];

    private static AspireExportAttribute? ExportOf(MethodInfo method) => method.GetCustomAttribute<AspireExportAttribute>();

    private static string IdOf(MethodInfo method) => ExportOf(method)!.Id ?? JsonNamingPolicy.CamelCase.ConvertName(method.Name);

    private static IEnumerable<string> NamesFor(Type resource, IEnumerable<MethodInfo> methods) => methods
        .Where(method => ExportOf(method) is not null && Extends(method, resource))
        .Select(method => ExportOf(method)!.MethodName ?? IdOf(method));

    private static bool Extends(MethodInfo method, Type resource) =>
        method.GetParameters()[0].ParameterType.GenericTypeArguments is [var target]
        && (target.IsGenericParameter ? target.GetGenericParameterConstraints() : [target]).All(resource.IsAssignableTo);
}
