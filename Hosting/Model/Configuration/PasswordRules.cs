namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Validates that a password can be used in a Redis connection string, which doesn't support quoting or escaping.</summary>
internal static class PasswordRules
{
    /// <summary>Validates a password. Returns null if it is valid, or a phrase that completes the caller's error message.</summary>
    public static string? Validate(string? password)
    {
        if (string.IsNullOrEmpty(password))
        {
            return "is empty. Set a value, or call WithPassword(null) to disable the password";
        }

        return password.Any(character => character == ',' || char.IsWhiteSpace(character) || char.IsControl(character))
            ? "contains a comma, whitespace or a control character, which isn't allowed in a Redis connection string"
            : null;
    }
}
