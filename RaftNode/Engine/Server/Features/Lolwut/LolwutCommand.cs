using System.Text;
using RaftNode.Commands;

namespace RaftNode.Server.Features.Lolwut;

/// <summary>
/// Implements LOLWUT, which prints generative art and the server version. See https://redis.io/docs/latest/commands/lolwut/
/// </summary>
internal static class LolwutCommand
{
    /// <summary>The VERSION arguments for which Redis draws a picture. For other values, it prints only the version string.</summary>
    private static readonly long[] PictureVersions = [5, 6];

    private const int DefaultColumns = 66;
    private const int MaxColumns = 1000;
    private const int DefaultRows = 12;
    private const int MaxRows = 200;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("lolwut", -1, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.None, Execute)
        {
            Summary = "Display some computer art and the Redis version", Since = "5.0.0",
            Complexity = "O(N) where N is the size of the picture",
            Arguments = "[VERSION version:integer]",
            Difference = "Versions 5 and 6 draw a maze instead of the Redis artwork. "
                + "The arguments after the version set the number of columns and rows.",
        },
    ];

    private static void Execute(CommandContext context)
    {
        var text = new StringBuilder("txt:");
        if (context.Count >= 3 && context.Is(1, "VERSION"u8))
        {
            if (!context.TryReadInteger(2, out var version))
            {
                return;
            }

            if (PictureVersions.Contains(version))
            {
                if (!TryReadSize(context, 3, DefaultColumns, MaxColumns, out var columns)
                    || !TryReadSize(context, 4, DefaultRows, MaxRows, out var rows))
                {
                    return;
                }

                DrawMaze(text, context.Random, columns, rows);
            }
        }

        text.Append("Redis ver. ").Append(ServerVersion.Redis).Append('\n');
        context.Reply.WriteVerbatimString(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static bool TryReadSize(CommandContext context, int index, int defaultSize, int maxSize, out int size)
    {
        size = defaultSize;
        if (index >= context.Count)
        {
            return true;
        }

        var isRead = context.TryReadInteger(index, out var requested);
        size = (int)Math.Clamp(requested, 1, maxSize);
        return isRead;
    }

    /// <summary>Draws a random maze of diagonal lines, like the classic "10 PRINT" one-liner in Commodore 64 BASIC.</summary>
    private static void DrawMaze(StringBuilder text, Random random, int columns, int rows)
    {
        for (var row = 0; row < rows; row++)
        {
            for (var column = 0; column < columns; column++)
            {
                text.Append(random.Next(2) == 0 ? '╱' : '╲');
            }

            text.Append('\n');
        }

        text.Append("\n10 PRINT CHR$(205.5+RND(1)); : GOTO 10\n");
    }
}
