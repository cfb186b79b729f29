using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>Strings that change where they are, for which the rest of their bytes is not copied.</summary>
internal static class ChangeableString
{
    /// <summary>Makes the string of a place one of bytes, and at least so long; what is added is 0.</summary>
    /// <param name="context">The command.</param>
    /// <param name="place">The place of the first key of the request in the keyspace, or the place that it would have.</param>
    /// <param name="least">The length that it needs.</param>
    /// <param name="isLonger">Whether it is new, or got longer.</param>
    public static Entry Lengthen(CommandContext context, in KeyPlace place, int least, out bool isLonger)
    {
        var isNew = place.Entry.IsNone;
        var entry = isNew ? context.Database.SetString(place, context[1], default) : place.Entry;
        var length = StringValues.LengthOf(entry);
        isLonger = isNew || least > length;
        var changed = Resize(context, entry, Math.Max(length, least), spare: isNew ? 0 : least);
        changed.Bytes[length..].Clear();
        return changed;
    }

    /// <summary>Turns a string into raw bytes of a given length. Added bytes are uninitialized.</summary>
    /// <param name="context">The command.</param>
    /// <param name="entry">The string, however it is held.</param>
    /// <param name="length">The new length.</param>
    /// <param name="spare">The room that is left for more bytes when the string has to move.</param>
    public static Entry Resize(CommandContext context, Entry entry, int length, int spare)
    {
        if (entry.Encoding == DataEncoding.Integer)
        {
            Span<byte> digits = stackalloc byte[IntegerText.MaxBytes];
            var text = StringValues.TextOf(entry, digits);
            entry = context.Database.ResizeString(entry, Math.Max(length, text.Length), spare);
            text.CopyTo(entry.Bytes);
        }
        else
        {
            entry = context.Database.ResizeString(entry, length, spare);
        }

        entry.Become(DataType.String, DataEncoding.Raw);
        return entry;
    }

    /// <summary>Whether a string would be longer than any may be; the error is answered then.</summary>
    public static bool IsTooLong(CommandContext context, long length)
    {
        if (length <= context.MaxStringBytes)
        {
            return false;
        }

        context.Fail(Errors.StringTooLong);
        return true;
    }
}
