namespace RaftNode.Persistence.Rdb;

/// <summary>Handles module data in an RDB file. Without the module, the data can be skipped but not interpreted.</summary>
internal static class RdbModules
{
    /// <summary>The alphabet of module names. Each character is encoded as six bits of the module ID.</summary>
    private const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private const int NameLength = 9;

    /// <summary>The number of low bits in a module ID that hold the encoding version.</summary>
    private const int VersionBits = 10;

    /// <summary>Defines the opcodes that identify the type of each value in serialized module data.</summary>
    private enum ModuleOpcode
    {
        End = 0,
        Signed = 1,
        Unsigned = 2,
        Float = 3,
        Double = 4,
        String = 5,
    }

    /// <summary>Decodes the module name, such as <c>ReJSON-RL</c>, from a module ID.</summary>
    public static string GetName(ulong number) => string.Create(NameLength, number >> VersionBits, static (name, bits) =>
    {
        for (var i = name.Length - 1; i >= 0; i--)
        {
            name[i] = Characters[(int)(bits & 63)];
            bits >>= 6;
        }
    });

    /// <summary>
    /// Skips a module's auxiliary data if it contains only zeros and empty strings. Modules such as Redis Stack's search module write these
    /// when they have no data.
    /// </summary>
    /// <exception cref="RdbException">The module has stored actual data.</exception>
    public static void SkipAuxiliary(RdbReader reader)
    {
        var module = reader.ReadLength();

        // Skip the opcode and value that indicate whether the data was written before or after the keys.
        reader.ReadLength();
        reader.ReadLength();
        for (var opcode = (ModuleOpcode)reader.ReadLength(); opcode != ModuleOpcode.End; opcode = (ModuleOpcode)reader.ReadLength())
        {
            var isEmpty = opcode switch
            {
                ModuleOpcode.Signed or ModuleOpcode.Unsigned => reader.ReadLength() == 0,
                ModuleOpcode.String => reader.ReadString().IsEmpty,
                _ => false,
            };
            if (!isEmpty)
            {
                throw reader.Unsupported(RdbErrors.ModuleData(GetName(module)));
            }
        }
    }
}
