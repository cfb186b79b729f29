namespace RedisLib.Modes.Cluster;

/// <summary>Copies function libraries along with slots. A library belongs to no slot, and <c>FUNCTION LOAD</c> reaches one shard.</summary>
internal sealed class FunctionLibraries(IReshardNodes nodes)
{
    private static readonly RedisCommand ListCommand = RedisCommand.Create("FUNCTION", "LIST", "WITHCODE");

    /// <summary>Throws if one master couldn't have the libraries of all of these masters.</summary>
    public async Task ThrowIfConflictingAsync(IEnumerable<ClusterNodeReport> masters)
    {
        var all = await ReadAsync(masters).ConfigureAwait(false);
        foreach (var library in all)
        {
            if (all.Find(library.ConflictsWith) is { } other)
            {
                throw ReshardCommands.Stop(library.Name == other.Name
                    ? $"The function library '{library.Name}' has different code on {library.Node} and {other.Node}. "
                        + "Load the same version on both with FUNCTION LOAD REPLACE."
                    : $"The libraries '{library.Name}' on {library.Node} and '{other.Name}' on {other.Node} both define the function "
                        + $"'{library.Functions.Intersect(other.Functions, StringComparer.OrdinalIgnoreCase).First()}'. "
                        + "Rename or delete one.");
            }
        }
    }

    /// <summary>Loads the source's libraries that the target doesn't have. It never replaces a library.</summary>
    public async Task CopyAsync(ClusterNodeReport source, ClusterNodeReport target)
    {
        if (await ReadAsync([source]).ConfigureAwait(false) is not { Count: > 0 } libraries)
        {
            return;
        }

        var existing = await ReadAsync([target]).ConfigureAwait(false);
        await nodes.RunAsync(target, libraries
            .Where(library => !existing.Exists(other => other.Name == library.Name || other.ConflictsWith(library)))
            .Select(library => RedisCommand.Create("FUNCTION", "LOAD", library.Code))).ConfigureAwait(false);
    }

    private async Task<List<Library>> ReadAsync(IEnumerable<ClusterNodeReport> masters)
    {
        List<Library> libraries = [];
        foreach (var master in masters)
        {
            // Check first, so that a server without libraries doesn't have to support or allow FUNCTION.
            if ((await NodeUsage.ReadAsync(nodes, master).ConfigureAwait(false)).HasLibraries)
            {
                var reply = await nodes.RunAsync(master, ListCommand).ConfigureAwait(false);
                libraries.AddRange(reply.AsArray().Select(library => library.AsMap()).Select(library => new Library(
                    master.Endpoint,
                    library["library_name"].AsString(),
                    library["library_code"].AsBytes(),
                    [.. library["functions"].AsArray().Select(function => function.AsMap()["name"].AsString())])));
            }
        }

        return libraries;
    }

    private sealed record Library(RedisEndpoint Node, string Name, byte[] Code, string[] Functions)
    {
        public bool ConflictsWith(Library other) => Name == other.Name
            ? !Code.AsSpan().SequenceEqual(other.Code)
            : Functions.Intersect(other.Functions, StringComparer.OrdinalIgnoreCase).Any();
    }
}
