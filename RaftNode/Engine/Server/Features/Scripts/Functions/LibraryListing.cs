using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>Writes the replies to FUNCTION LIST and FUNCTION STATS.</summary>
internal static class LibraryListing
{
    private const string Engine = "LUA";

    /// <summary>Writes the FUNCTION LIST reply for the given libraries.</summary>
    public static void Write(RespWriter reply, IReadOnlyCollection<FunctionLibrary> libraries, bool hasCode)
    {
        reply.WriteArrayHeader(libraries.Count);
        foreach (var library in libraries)
        {
            reply.WriteMapHeader(hasCode ? 4 : 3);
            WriteField(reply, "library_name", library.Name);
            WriteField(reply, "engine", Engine);
            reply.WriteBulkString("functions"u8);
            reply.WriteArrayHeader(library.Functions.Count);
            foreach (var function in library.Functions.Values)
            {
                Write(reply, function);
            }

            if (hasCode)
            {
                reply.WriteBulkString("library_code"u8);
                reply.WriteBulkString(library.Text);
            }
        }
    }

    /// <summary>
    /// Writes the FUNCTION STATS reply. The <c>running_script</c> field is always null because no other command can execute while a
    /// function is running.
    /// </summary>
    public static void WriteStatistics(RespWriter reply, LibrarySet libraries)
    {
        reply.WriteMapHeader(2);
        reply.WriteBulkString("running_script"u8);
        reply.WriteNull();
        reply.WriteBulkString("engines"u8);
        reply.WriteMapHeader(1);
        reply.WriteBulkString(Engine);
        reply.WriteMapHeader(2);
        reply.WriteBulkString("libraries_count"u8);
        reply.WriteInteger(libraries.Libraries.Count);
        reply.WriteBulkString("functions_count"u8);
        reply.WriteInteger(libraries.FunctionCount);
    }

    private static void Write(RespWriter reply, Function function)
    {
        reply.WriteMapHeader(3);
        WriteField(reply, "name", function.Name);
        reply.WriteBulkString("description"u8);
        if (function.Description is { } description)
        {
            reply.WriteBulkString(description.Span);
        }
        else
        {
            reply.WriteNull();
        }

        var flags = Shebang.FlagNames.Where(flag => function.Flags.HasFlag(flag.Flag)).ToArray();
        reply.WriteBulkString("flags"u8);
        reply.WriteSetHeader(flags.Length);
        foreach (var (name, _) in flags)
        {
            reply.WriteSimpleString(System.Text.Encoding.ASCII.GetBytes(name));
        }
    }

    private static void WriteField(RespWriter reply, string name, string value)
    {
        reply.WriteBulkString(name);
        reply.WriteBulkString(value);
    }
}
