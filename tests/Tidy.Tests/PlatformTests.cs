namespace Tidy.Tests;

/// <summary>Enforces rules that keep the code portable to Windows and macOS.</summary>
public sealed class PlatformTests
{
    /// <summary>
    /// The platform compatibility analyzer (CA1416) assumes that a native call without a platform attribute is available on every platform.
    /// </summary>
    [Fact]
    public void Every_native_call_or_its_class_declares_its_supported_platforms()
    {
        var violations =
            from file in Repository.CSharp()
            where file.Split('/')[0] is not ("tests" or "bench")
            let text = Repository.Read(file)
            where !text.Contains("\n[SupportedOSPlatform(", StringComparison.Ordinal)
            from member in text.Split("\n\n")
            where member.Contains("[LibraryImport(", StringComparison.Ordinal) || member.Contains("[DllImport(", StringComparison.Ordinal)
            where !member.Contains("SupportedOSPlatform(", StringComparison.OrdinalIgnoreCase)
            select $"{file}: {member.Trim()}";

        Assert.Empty(violations);
    }

    [Fact]
    public void No_two_files_differ_only_in_letter_case() =>
        Assert.DoesNotContain(Repository.Files.CountBy(file => file, StringComparer.OrdinalIgnoreCase), name => name.Value > 1);
}
