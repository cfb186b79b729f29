namespace AppHost.Terminal;

/// <summary>Writes messages to the console, ignoring errors if the terminal has been closed.</summary>
internal static class Output
{
    public static void WriteLine(string line) => Write(Console.Out, line);

    public static void WriteError(string line) => Write(Console.Error, line);

    private static void Write(TextWriter writer, string line)
    {
        try
        {
            writer.WriteLine(line);
        }
        catch (IOException)
        {
            // Writing fails if the terminal has been closed. Ignore the error so that shutdown can continue.
        }
    }
}
