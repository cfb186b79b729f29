namespace RaftNode.Commands;

/// <summary>A group of related commands in the documentation, such as the string or hash commands.</summary>
/// <param name="Name">The group name reported by COMMAND DOCS.</param>
/// <param name="Categories">The default ACL categories for commands in the group.</param>
internal sealed record CommandGroup(string Name, AclCategories Categories)
{
    public static CommandGroup Bitmap { get; } = new("bitmap", AclCategories.Bitmap);

    public static CommandGroup Cluster { get; } = new("cluster", AclCategories.None);

    public static CommandGroup Connection { get; } = new("connection", AclCategories.Connection);

    public static CommandGroup Generic { get; } = new("generic", AclCategories.Keyspace);

    public static CommandGroup Geo { get; } = new("geo", AclCategories.Geo);

    public static CommandGroup Hash { get; } = new("hash", AclCategories.Hash);

    public static CommandGroup HyperLogLog { get; } = new("hyperloglog", AclCategories.HyperLogLog);

    public static CommandGroup List { get; } = new("list", AclCategories.List);

    public static CommandGroup PubSub { get; } = new("pubsub", AclCategories.None);

    public static CommandGroup Scripting { get; } = new("scripting", AclCategories.Scripting);

    public static CommandGroup Server { get; } = new("server", AclCategories.None);

    public static CommandGroup Set { get; } = new("set", AclCategories.Set);

    public static CommandGroup SortedSet { get; } = new("sorted-set", AclCategories.SortedSet);

    public static CommandGroup Stream { get; } = new("stream", AclCategories.Stream);

    public static CommandGroup String { get; } = new("string", AclCategories.String);

    public static CommandGroup Transactions { get; } = new("transactions", AclCategories.Transaction);

    /// <summary>Combines lists of command definitions, and assigns this group to each definition that doesn't specify its own.</summary>
    public IEnumerable<Command> Of(params IEnumerable<Command>[] lists) =>
        lists.SelectMany(definitions => definitions).Select(definition => definition.WithGroup(this));
}
