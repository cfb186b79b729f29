using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Logging;
using RedisTopologies.Resilience.Caches;

[assembly: InternalsVisibleTo(HybridCacheOverloads.AssemblyName)]

namespace RedisTopologies.Resilience.Caches;

/// <summary>Generates a subclass of <see cref="ResilientHybridCache"/> that forwards the overloads of HybridCache 11 and later.</summary>
/// <remarks>These overloads use types that versions 9 and 10 lack, so compiling against them would force every app to upgrade.</remarks>
internal static class HybridCacheOverloads
{
    public const string AssemblyName = "RedisTopologies.Resilience.Generated";

    private static readonly bool AreNeeded =
        Type.GetType("Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryContext, Microsoft.Extensions.Caching.Abstractions") is not null;

    private static readonly ConstructorInfo? Subclass = AreNeeded && RuntimeFeature.IsDynamicCodeSupported ? Generate() : null;

    /// <summary>Gets whether HybridCache can be wrapped. It's false if version 11 or later is loaded and code can't be generated.</summary>
    public static bool CanWrap => !AreNeeded || Subclass is not null;

    public static HybridCache Wrap(HybridCache cache, KeyRules keys, ILogger logger)
    {
        if (!CanWrap)
        {
            CacheTelemetry.LogNoDynamicCode(logger);
            return cache;
        }

        return Subclass is null ? new ResilientHybridCache(cache, keys) : (HybridCache)Subclass.Invoke([cache, keys]);
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The caller checks that dynamic code is supported.")]
    private static ConstructorInfo Generate()
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new(AssemblyName), AssemblyBuilderAccess.Run).DefineDynamicModule(AssemblyName)
            .DefineType(nameof(ResilientHybridCache), TypeAttributes.Sealed, typeof(ResilientHybridCache));
        var constructor = typeof(ResilientHybridCache).GetConstructors()[0];
        var code = type.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, GetTypes(constructor)).GetILGenerator();
        LoadArguments(code, constructor, first: 0);
        code.Emit(OpCodes.Call, constructor);
        code.Emit(OpCodes.Ret);

        var methods = typeof(ResilientHybridCache).GetMethods();
        foreach (var method in methods.Where(one => one.IsVirtual && one.DeclaringType == typeof(HybridCache)))
        {
            var attributes = method.Attributes & ~MethodAttributes.NewSlot;
            var forwarder = type.DefineMethod(method.Name, attributes, method.ReturnType, GetTypes(method));
            if (method.IsGenericMethod)
            {
                forwarder.DefineGenericParameters([.. method.GetGenericArguments().Select(argument => argument.Name)]);
            }

            code = forwarder.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Call, typeof(ResilientHybridCache).GetProperty(nameof(ResilientHybridCache.Inner))!.GetMethod!);
            LoadArguments(code, method, first: 1);
            code.Emit(OpCodes.Callvirt, method);
            code.Emit(OpCodes.Ret);
        }

        return type.CreateType().GetConstructors()[0];
    }

    private static Type[] GetTypes(MethodBase method) => Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType);

    private static void LoadArguments(ILGenerator code, MethodBase method, byte first)
    {
        for (var index = first; index <= method.GetParameters().Length; index++)
        {
            code.Emit(OpCodes.Ldarg_S, index);
        }
    }
}
