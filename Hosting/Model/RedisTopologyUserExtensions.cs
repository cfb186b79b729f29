using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Model;

namespace Aspire.Hosting;

/// <summary>ACL users of a Redis topology.</summary>
public static class RedisTopologyUserExtensions
{
    /// <summary>Rules that would undo the password that programs get, or put another one into published files.</summary>
    private static readonly string[] PasswordRules = ["nopass", "resetpass", "reset"];

    /// <summary>Adds an ACL user to every node. It may also run the commands with which clients connect and find the nodes.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="name">The user's name: letters and digits, with single hyphens or underscores between them.</param>
    /// <param name="rules">The user's rights as for <c>ACL SETUSER</c>, such as <c>~orders:* +@read +@write -@dangerous</c>.</param>
    /// <param name="password">The parameter that holds its password; null for a generated <c>{topology}-{name}-user-password</c>.</param>
    /// <exception cref="DistributedApplicationException">The name is taken or not such a name, or a rule is about passwords.</exception>
    [AspireExport]
    public static IResourceBuilder<T> WithUser<T>(
        this IResourceBuilder<T> builder, string name, string rules, IResourceBuilder<ParameterResource>? password = null)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentException.ThrowIfNullOrWhiteSpace(rules);
        var topology = builder.Resource;
        var words = rules.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
        if (ProblemOf(name, words, topology.Settings.Users) is { } problem)
        {
            throw new DistributedApplicationException($"{topology.Name}: {nameof(WithUser)}(\"{name}\"): {problem}.");
        }

        var parameter = password?.Resource ?? ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(
            builder.ApplicationBuilder, $"{topology.Name}-{InParameter(name)}-user-password", special: false);
        topology.Settings.Users.Add(new TopologyUser(name, string.Join(' ', words.Select(ConfigurationText.Quote)), parameter));
        return builder;
    }

    /// <summary>
    /// The topology as one of its users, for <c>WithReference</c>. The program gets the same variables, with that user's name and password.
    /// </summary>
    /// <param name="builder">The topology.</param>
    /// <param name="name">A user that <see cref="WithUser"/> has added.</param>
    /// <exception cref="DistributedApplicationException">The topology has no such user.</exception>
    [AspireExport]
    public static IResourceBuilder<IResourceWithConnectionString> AsUser(this IResourceBuilder<RedisTopologyResource> builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var user = builder.Resource.Settings.Users.Find(one => one.Name == name) ?? throw new DistributedApplicationException(
            $"{builder.Resource.Name} has no user '{name}': add it with {nameof(WithUser)} first.");
        return builder.ApplicationBuilder.CreateResourceBuilder(new UserConnection(builder.Resource, user));
    }

    private static string InParameter(string name) => name.Replace('_', '-').ToLowerInvariant();

    private static string? ProblemOf(string name, string[] rules, List<TopologyUser> others) =>
        !name.Split('-', '_').All(part => part.Length > 0 && part.All(char.IsAsciiLetterOrDigit))
            ? "write a name of ASCII letters and digits, with single hyphens or underscores between them"
        : name == "default" ? "the nodes and the AppHost sign in as this user; choose another name"
        : others.Find(other => InParameter(other.Name) == InParameter(name)) is { } same
            ? $"there is the user '{same.Name}' already; choose another name"
        : rules.Any(rule => rule[0] is '>' or '<' or '#' or '!' || PasswordRules.Contains(rule, StringComparer.OrdinalIgnoreCase))
            ? "a rule sets or removes passwords; leave it out, and give the password as a parameter"
        : null;
}
