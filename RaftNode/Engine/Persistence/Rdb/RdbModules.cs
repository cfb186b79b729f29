namespace RaftNode.Persistence.Rdb;

/// <summary>The data of modules in an RDB file. It can be passed over without the module, but not be understood.</summary>
internal static class RdbModules
{
    /// <summary>Six bits of a module's number stand for one of these.</summary>
    private const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private const int NameLength = 9;

    /// <summary>The version of the data, which the low bits of a module's number are.</summary>
    private const int VersionBits = 10;

    /// <summary>The kinds of parts in the data of a module.</summary>
    private enum Part
    {
        End = 0,
        Signed = 1,
        Unsigned = 2,
        Float = 3,
        Double = 4,
        String = 5,
    }

    /// <summary>The name that a module's number stands for, such as <c>ReJSON-RL</c>.</summary>
    public static string NameOf(ulong number) => string.Create(NameLength, number >> VersionBits, static (name, bits) =>
    {
        for (var i = name.Length - 1; i >= 0; i--)
        {
            name[i] = Characters[(int)(bits & 63)];
            bits >>= 6;
        }
    });

    /// <summary>Skips the auxiliary data of a module. A module without data writes zeros, as the search of Redis Stack does.</summary>
    /// <exception cref="RdbException">The module has data.</exception>
    public static void PassOver(RdbReader reader)
    {
        var module = reader.ReadLength();

        // When it was written, as a number: before the keys, or after them.
        reader.ReadLength();
        reader.ReadLength();
        for (var part = (Part)reader.ReadLength(); part != Part.End; part = (Part)reader.ReadLength())
        {
            var isNothing = part switch
            {
                Part.Signed or Part.Unsigned => reader.ReadLength() == 0,
                Part.String => reader.ReadString().IsEmpty,
                _ => false,
            };
            if (!isNothing)
            {
                throw reader.Unsupported(RdbRefusals.OfModuleData(NameOf(module)));
            }
        }
    }
}
