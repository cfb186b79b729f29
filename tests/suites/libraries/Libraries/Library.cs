namespace Libraries;

/// <summary>Describes a compatibility test that uses a Redis-backed library as shown in the library's documentation.</summary>
/// <param name="Name">The package name.</param>
/// <param name="Version">The package version under test.</param>
/// <param name="UseAsync">The test. It calls <see cref="TestDeployment.FailOverAsync"/> partway through and throws on failure.</param>
internal sealed record Library(string Name, string Version, Func<TestDeployment, Task> UseAsync)
{
    /// <summary>Gets a value indicating whether the library connects over TLS as an ACL user with limited permissions.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>Creates a test for a .NET library, reading the version from the loaded assembly.</summary>
    /// <param name="name">The package name.</param>
    /// <param name="type">Any type in the library's assembly.</param>
    /// <param name="useAsync">The test.</param>
    public static Library Of(string name, Type type, Func<TestDeployment, Task> useAsync) => new(name, GetVersion(type), useAsync);

    private static string GetVersion(Type type) =>
        System.Diagnostics.FileVersionInfo.GetVersionInfo(type.Assembly.Location).ProductVersion?.Split('+', ' ')[0].TrimEnd('.') ?? "?";
}
