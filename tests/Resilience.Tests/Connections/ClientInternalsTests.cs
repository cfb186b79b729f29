using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Mono.Cecil;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;

namespace Resilience.Tests.Connections;

/// <summary>Loads the package with a modified copy of StackExchange.Redis, which stands for a later version.</summary>
public sealed class ClientInternalsTests
{
    [Fact]
    public void A_new_overload_leaves_recovery_on() => Assert.True(AreAvailableAfter(bridge => bridge.Methods.Add(
        new MethodDefinition("KeepAlive", MethodAttributes.Assembly, bridge.Module.TypeSystem.Void))));

    [Fact]
    public void A_new_parameter_turns_recovery_off() => Assert.False(AreAvailableAfter(bridge =>
        bridge.Methods.Single(method => method.Name == "TryConnect").Parameters.Add(new(bridge.Module.TypeSystem.Boolean))));

    [Fact]
    public void A_field_of_another_type_turns_recovery_off() => Assert.False(AreAvailableAfter(bridge =>
        bridge.Fields.Single(member => member.Name == "physical").FieldType = bridge.Module.TypeSystem.Object));

    private static bool AreAvailableAfter(Action<TypeDefinition> changeBridge)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        resolver.AddSearchDirectory(RuntimeEnvironment.GetRuntimeDirectory());
        using var client = ModuleDefinition.ReadModule(typeof(RedisKey).Assembly.Location, new() { AssemblyResolver = resolver });
        changeBridge(client.GetType("StackExchange.Redis.PhysicalBridge"));
        using var image = new MemoryStream();
        client.Write(image);
        image.Position = 0;

        var context = new AssemblyLoadContext(name: null);
        context.LoadFromStream(image);
        var internals = context.LoadFromAssemblyPath(typeof(ClientInternals).Assembly.Location).GetType(typeof(ClientInternals).FullName!);
        return (bool)internals!.GetProperty(nameof(ClientInternals.AreAvailable))!.GetValue(null)!;
    }
}
