namespace RedisTopologies.Hosting.Configuration;

/// <summary>Validates that a password can be used in a Redis connection string, which doesn't support quoting or escaping.</summary>
internal static class PasswordRules
{
    /// <summary>Validates a password. Returns null if it is valid, or a phrase that completes the caller's error message.</summary>
    public static string? Problem(string? password)
    {
        if (string.IsNullOrEmpty(password))
        {
            return "is empty: give it a value, or take the password away with WithPassword(null)";
        }

        return password.Any(character => character == ',' || char.IsWhiteSpace(character) || char.IsControl(character))
            ? "holds a comma, a space or a control character, which a Redis connection string can not carry"
            : null;
    }
}
