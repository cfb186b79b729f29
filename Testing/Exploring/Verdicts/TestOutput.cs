using System.Reflection;
using System.Runtime.CompilerServices;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Shows text from a test that passes.</summary>
internal static class TestOutput
{
    /// <summary>The file that the package's MSBuild targets create before <c>dotnet test</c> runs the tests, and print afterward.</summary>
    private static readonly string LogPath = Path.Combine(AppContext.BaseDirectory, "redis-explorer.log");

    private static readonly Lock Gate = new();

    /// <summary>Writes text to standard error, and to the log for <c>dotnet test</c>, which hides that stream outside a terminal.</summary>
    public static void Write(string text)
    {
        lock (Gate)
        {
            Console.Error.WriteLine(text);

            // MSTest captures the console, and shows the output of failed tests only.
            if (AppDomain.CurrentDomain.GetAssemblies().Any(one => one.FullName!.Contains("MSTest", StringComparison.Ordinal)))
            {
                using var uncaptured = new StreamWriter(Console.OpenStandardError());
                uncaptured.WriteLine(text);
            }

            try
            {
                if (File.Exists(LogPath))
                {
                    File.AppendAllLines(LogPath, [text]);
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A locked or read-only log must not fail the test.
            }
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
