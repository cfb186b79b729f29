using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Overrides the <c>GetOrCreateAsync</c> overload added in .NET 11, whose factory takes a <c>HybridCacheEntryContext</c>.
/// </summary>
/// <remarks>
/// The inherited implementation calls <c>SetAsync</c> after the factory, which can overwrite a newer value. The overload is not visible at
/// compile time (see <see cref="HybridCacheCompat"/>), so this class emits a subclass that overrides it at run time.
/// </remarks>
internal static class ContextOverload
{
    /// <summary>The name of the dynamic assembly. RedisLib.csproj grants this assembly access to the internal base class.</summary>
    private const string EmittedAssembly = "RedisLib.HybridCache11";

    private static readonly Lazy<Type> Subclass = new(() => Emit(HybridCacheCompat.ContextType!));

    /// <summary>
    /// Creates the cache. The emitted subclass is used if the .NET 11 API is available and the runtime supports dynamic code.
    /// </summary>
    public static RedisHybridCache CreateCache(
        IRedisConnection connection, string instanceName, TimeProvider clock, IServiceProvider services) =>
        HybridCacheCompat.ContextType is not null && RuntimeFeature.IsDynamicCodeSupported
            ? (RedisHybridCache)Subclass.Value.GetConstructors()[0].Invoke(
                BindingFlags.DoNotWrapExceptions, binder: null, [connection, instanceName, clock, services], culture: null)
            : new RedisHybridCache(connection, instanceName, clock, services);

    private static Type Emit(Type context)
    {
        var parent = typeof(RedisHybridCache);
        var type = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName(EmittedAssembly), AssemblyBuilderAccess.Run)
            .DefineDynamicModule(EmittedAssembly)
            .DefineType(parent.FullName + "11", TypeAttributes.Sealed, parent);

        var parentConstructor = parent.GetConstructors()[0];
        var parameters = Array.ConvertAll(parentConstructor.GetParameters(), parameter => parameter.ParameterType);
        var constructor = type.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, parameters).GetILGenerator();
        LoadArguments(constructor, parameters.Length);
        constructor.Emit(OpCodes.Call, parentConstructor);
        constructor.Emit(OpCodes.Ret);

        // No explicit override is needed. A virtual method overrides the inherited method with the same name and signature.
        var method = type.DefineMethod(
            nameof(HybridCache.GetOrCreateAsync), MethodAttributes.Public | MethodAttributes.Virtual | MethodAttributes.HideBySig);
        var generics = method.DefineGenericParameters("TState", "T");
        var (state, value) = (generics[0], generics[1]);
        var result = typeof(ValueTask<>).MakeGenericType(value);
        var factory = typeof(Func<,,,>).MakeGenericType(state, context, typeof(CancellationToken), result);
        parameters =
            [typeof(string), state, factory, typeof(HybridCacheEntryOptions), typeof(IEnumerable<string>), typeof(CancellationToken)];
        method.SetReturnType(result);
        method.SetParameters(parameters);

        var body = method.GetILGenerator();
        var target = parent.GetMethod(nameof(RedisHybridCache.GetOrCreateWithContextAsync))!;
        LoadArguments(body, parameters.Length);
        body.Emit(OpCodes.Call, target.MakeGenericMethod(state, context, value));
        body.Emit(OpCodes.Ret);
        return type.CreateType();
    }

    /// <summary>Emits IL that loads <c>this</c> and all parameters onto the stack.</summary>
    private static void LoadArguments(ILGenerator code, int parameterCount)
    {
        for (byte index = 0; index <= parameterCount; index++)
        {
            code.Emit(OpCodes.Ldarg_S, index);
        }
    }
}
