using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis.Configuration;

[assembly: InternalsVisibleTo(ForwardingDefaults.AssemblyName)]

namespace RedisTopologies.Resilience.Connections;

/// <summary>Generates a subclass of <see cref="RecoveryDefaults"/> that forwards the other public members to the inner provider.</summary>
/// <remarks>A handwritten class would hide the defaults that newer clients add, such as Azure's maintenance notifications.</remarks>
internal static class ForwardingDefaults
{
    public const string AssemblyName = "RedisTopologies.Resilience.Generated";

    private static readonly Type? Subclass = RuntimeFeature.IsDynamicCodeSupported ? Generate() : null;

    /// <summary>Creates a provider, or returns null if the runtime can't generate code.</summary>
    public static RecoveryDefaults? Create() => Subclass is null ? null : (RecoveryDefaults?)Activator.CreateInstance(Subclass);

    private static Type Generate()
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new(AssemblyName), AssemblyBuilderAccess.Run).DefineDynamicModule(AssemblyName)
            .DefineType(nameof(RecoveryDefaults), TypeAttributes.Sealed, typeof(RecoveryDefaults));
        foreach (var method in typeof(RecoveryDefaults).GetMethods()
            .Where(method => method is { IsVirtual: true, IsFinal: false } && method.DeclaringType == typeof(DefaultOptionsProvider)))
        {
            var parameters = Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType);
            var attributes = method.Attributes & ~MethodAttributes.NewSlot;
            var code = type.DefineMethod(method.Name, attributes, method.ReturnType, parameters).GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Call, typeof(RecoveryDefaults).GetProperty(nameof(RecoveryDefaults.Inner))!.GetMethod!);
            for (byte index = 1; index <= parameters.Length; index++)
            {
                code.Emit(OpCodes.Ldarg_S, index);
            }

            code.Emit(OpCodes.Callvirt, method);
            code.Emit(OpCodes.Ret);
        }

        return type.CreateType();
    }
}
