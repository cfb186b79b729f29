using System.Reflection;
using System.Runtime.CompilerServices;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Shows text from a test that passes.</summary>
internal static class TestOutput
{
    private const string VSTestLogger =
        "Microsoft.VisualStudio.TestPlatform.Common.Logging.TestSessionMessageLogger, Microsoft.VisualStudio.TestPlatform.Common";

    /// <summary>Writes a warning of the test run under VSTest, which hides console output. Elsewhere, writes to standard error.</summary>
    public static void Write(string text)
    {
        var logger = Assembly.GetEntryAssembly()?.GetName().Name?.StartsWith("testhost", StringComparison.Ordinal) == true
            ? Type.GetType(VSTestLogger)?.GetProperty("Instance", BindingFlags.Static | BindingFlags.Public)?.GetValue(obj: null)
            : null;
        if (logger?.GetType().GetMethod("SendMessage") is { } send && send.GetParameters() is [{ ParameterType.IsEnum: true } level, _]
            && Enum.TryParse(level.ParameterType, "Warning", out var warning))
        {
            send.Invoke(logger, [warning, text]);
        }
        else
        {
            Console.Error.WriteLine(text);
        }
    }

    /// <summary>Returns the class and the method that contain a scenario, which is usually a lambda in a test.</summary>
    public static string GetName(MethodInfo scenario)
    {
        var type = scenario.DeclaringType;
        while (type?.DeclaringType is { } outer && type.IsDefined(typeof(CompilerGeneratedAttribute)))
        {
            type = outer;
        }

        return $"{type?.Name}.{scenario.Name.TrimStart('<').Split('>')[0]}";
    }
}
