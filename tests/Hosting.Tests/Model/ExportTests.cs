using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Hosting.Tests.Model;

/// <summary>Checks the attributes from which the Aspire CLI generates the SDK for TypeScript AppHosts.</summary>
public sealed class ExportTests
{
    private static readonly MethodInfo[] Methods = GetExtensionMethods(typeof(RedisTopologyResource).Assembly);

    [Fact]
    public void Every_public_extension_method_is_exported_or_ignored_with_a_reason()
    {
        var publicMethods = Methods.Where(method => method.IsPublic && method.DeclaringType!.IsVisible).ToArray();

        Assert.NotEmpty(publicMethods);
        Assert.Empty(publicMethods
            .Where(method => GetExport(method) is null && method.GetCustomAttribute<AspireExportIgnoreAttribute>()?.Reason is null)
            .Select(method => method.Name));
    }

    [Fact]
    public void Every_export_has_a_unique_id() =>
        Assert.Distinct(Methods.Where(method => GetExport(method) is not null).Select(GetId), StringComparer.Ordinal);

    /// <summary>
    /// Generated SDKs don't support overloads. If two exports on the same type have the same name, Aspire drops one of them.
    /// </summary>
    [Theory]
    [InlineData(typeof(RedisResource))]
    [InlineData(typeof(RedisSentinelResource))]
    [InlineData(typeof(RedisTopologyToolResource))]
    public void No_export_name_conflicts_with_an_Aspire_export_on_the_same_resource(Type resource)
    {
        var aspireMethods = GetExtensionMethods(typeof(IResource).Assembly).Concat(GetExtensionMethods(typeof(RedisResource).Assembly));

        Assert.Empty(GetNames(resource, Methods).Intersect(GetNames(resource, aspireMethods), StringComparer.Ordinal));
    }

    private static MethodInfo[] GetExtensionMethods(Assembly assembly) =>
    [
        .. assembly.GetTypes()
            .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(method => method.IsDefined(typeof(ExtensionAttribute))),
    ];

    private static AspireExportAttribute? GetExport(MethodInfo method) => method.GetCustomAttribute<AspireExportAttribute>();

    private static string GetId(MethodInfo method) => GetExport(method)!.Id ?? JsonNamingPolicy.CamelCase.ConvertName(method.Name);

    private static IEnumerable<string> GetNames(Type resource, IEnumerable<MethodInfo> methods) => methods
        .Where(method => GetExport(method) is not null && Extends(method, resource))
        .Select(method => GetExport(method)!.MethodName ?? GetId(method));

    private static bool Extends(MethodInfo method, Type resource) =>
        method.GetParameters()[0].ParameterType.GenericTypeArguments is [var target]
        && (target.IsGenericParameter ? target.GetGenericParameterConstraints() : [target]).All(resource.IsAssignableTo);
}
