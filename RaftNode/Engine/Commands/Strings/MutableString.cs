using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>Modifies string values in place.</summary>
internal static class MutableString
{
    /// <summary>
    /// Ensures that a key holds a raw string of at least the given length, creating or zero-padding the string as needed.
    /// </summary>
    /// <param name="context">The command context.</param>
    /// <param name="lookup">The keyspace location of the request's first key.</param>
    /// <param name="minLength">The minimum length, in bytes.</param>
    /// <param name="isLonger">Whether the string was created or extended.</param>
    public static Entry EnsureLength(CommandContext context, in KeyLookup lookup, int minLength, out bool isLonger)
    {
        var isNew = lookup.Entry.IsNone;
        var entry = isNew ? context.Database.SetString(lookup, context[1], default) : lookup.Entry;
        var length = StringValues.GetLength(entry);
        isLonger = isNew || minLength > length;
        var changed = Resize(context, entry, Math.Max(length, minLength), spare: isNew ? 0 : minLength);
        changed.Bytes[length..].Clear();
        return changed;
    }

    /// <summary>Converts a string to the raw encoding and resizes it. Any added bytes are uninitialized.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="entry">The string entry, in any encoding.</param>
    /// <param name="length">The new length, in bytes.</param>
    /// <param name="spare">The extra capacity to reserve if the string must be reallocated.</param>
    public static Entry Resize(CommandContext context, Entry entry, int length, int spare)
    {
        if (entry.Encoding == DataEncoding.Integer)
        {
            Span<byte> digits = stackalloc byte[IntegerText.MaxBytes];
            var text = StringValues.GetText(entry, digits);
            entry = context.Database.ResizeString(entry, Math.Max(length, text.Length), spare);
            text.CopyTo(entry.Bytes);
        }
        else
        {
            entry = context.Database.ResizeString(entry, length, spare);
        }

        entry.SetEncoding(DataType.String, DataEncoding.Raw);
        return entry;
    }

    /// <summary>Replies with an error and returns true if the length exceeds the maximum string length.</summary>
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
