namespace Tidy.Tests;

/// <summary>Enforces the line length limit for C# files.</summary>
public sealed class LineLengthTests
{
    private const int MaxColumns = 140;

    [Fact]
    public void No_line_exceeds_140_columns() => Assert.Empty(
        from file in Repository.CSharp()
        from line in Repository.Lines(file).Index()
        where line.Item.Length > MaxColumns
        select $"{file}:{line.Index + 1}");
}
