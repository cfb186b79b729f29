namespace Libraries;

/// <summary>A library that keeps something in Redis, and a use of it as its own documentation shows.</summary>
/// <param name="Name">The name of its package.</param>
/// <param name="Version">The version that is used.</param>
/// <param name="UseAsync">Uses it. It calls <see cref="Place.DisturbAsync"/> in the middle, and throws when something is not as it should be.</param>
internal sealed record Library(string Name, string Version, Func<Place, Task> UseAsync)
{
    /// <summary>Whether it connects over TLS, as a user with few rights.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>Makes a library of .NET: its version is that of the assembly that is loaded.</summary>
    /// <param name="name">The name of its package.</param>
    /// <param name="type">A type of it.</param>
    /// <param name="useAsync">Uses it.</param>
    public static Library Of(string name, Type type, Func<Place, Task> useAsync) => new(name, VersionOf(type), useAsync);

    private static string VersionOf(Type type) =>
        System.Diagnostics.FileVersionInfo.GetVersionInfo(type.Assembly.Location).ProductVersion?.Split('+', ' ')[0].TrimEnd('.') ?? "?";
}
