using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for adding ACL users to a Redis topology.</summary>
public static class RedisTopologyUserExtensions
{
    /// <summary>The ACL rules that are rejected because they would remove the password that apps receive.</summary>
    private static readonly string[] PasswordRules = ["nopass", "resetpass", "reset"];

    /// <summary>Adds an ACL user to every node of the topology.</summary>
    /// <remarks>
    /// In addition to the specified rules, the user is allowed to run the commands that clients need to connect and discover nodes.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="name">
    /// The user name. It must consist of ASCII letters and digits, optionally separated by single hyphens or underscores.
    /// </param>
    /// <param name="rules">
    /// The user's permissions in <c>ACL SETUSER</c> syntax, such as <c>~orders:* +@read +@write -@dangerous</c>.
    /// </param>
    /// <param name="password">
    /// The parameter that provides the password. If <see langword="null"/>, a parameter named <c>{topology}-{name}-user-password</c> is
    /// generated.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">
    /// The name is invalid or already in use, or a rule sets or removes a password.
    /// </exception>
    [AspireExport("withTopologyUser", MethodName = "withUser")]
    public static IResourceBuilder<T> WithUser<T>(
        this IResourceBuilder<T> builder, string name, string rules, IResourceBuilder<ParameterResource>? password = null)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentException.ThrowIfNullOrWhiteSpace(rules);
        var topology = builder.Resource;
        var words = rules.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
        if (Validate(name, words, topology.Settings.Users) is { } error)
        {
            throw new DistributedApplicationException($"{topology.Name}: {nameof(WithUser)}(\"{name}\"): {error}.");
        }

        var parameter = password?.Resource ?? ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(
            builder.ApplicationBuilder, $"{topology.Name}-{ToParameterName(name)}-user-password", special: false);
        topology.Settings.Users.Add(new TopologyUser(name, string.Join(' ', words.Select(ConfigFileBuilder.Quote)), parameter));
        return builder;
    }

    /// <summary>Gets a resource that connects to the topology as the specified ACL user, for use with <c>WithReference</c>.</summary>
    /// <remarks>
    /// The app receives the same environment variables as for the topology itself, but with this user's name and password. Publishing fails
    /// if the topology becomes Azure Managed Redis or existing servers, which don't have the user.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="name">The name of a user that was added with <see cref="WithUser"/>.</param>
    /// <returns>A resource builder that provides the user's connection string.</returns>
    /// <exception cref="DistributedApplicationException">The topology has no user with that name.</exception>
    [AspireExport]
    public static IResourceBuilder<IResourceWithConnectionString> AsUser(this IResourceBuilder<RedisTopologyResource> builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var user = builder.Resource.Settings.Users.Find(one => one.Name == name) ?? throw new DistributedApplicationException(
            $"{builder.Resource.Name} has no user '{name}'. Add the user with {nameof(WithUser)} first.");
        var connection = new UserConnection(builder.Resource, user);
        if (builder.Resource.Publication is not null)
        {
            builder.ApplicationBuilder.OnBeforeStart((starting, _) =>
            {
                connection.ValidatePublication(starting.Model);
                return Task.CompletedTask;
            });
        }

        return builder.ApplicationBuilder.CreateResourceBuilder(connection);
    }

    private static string ToParameterName(string name) => name.Replace('_', '-').ToLowerInvariant();

    private static string? Validate(string name, string[] rules, List<TopologyUser> others) =>
        !name.Split('-', '_').All(part => part.Length > 0 && part.All(char.IsAsciiLetterOrDigit))
            ? "the name must consist of ASCII letters and digits, optionally separated by single hyphens or underscores"
        : name == "default" ? "this user is reserved for the nodes and the AppHost. Choose another name"
        : others.Find(other => ToParameterName(other.Name) == ToParameterName(name)) is { } same
            ? $"the user '{same.Name}' already exists. Choose another name"
        : rules.Any(rule => rule[0] is '>' or '<' or '#' or '!' || PasswordRules.Contains(rule, StringComparer.OrdinalIgnoreCase))
            ? "rules must not set or remove passwords. Pass the password as a parameter instead"
        : null;
}
