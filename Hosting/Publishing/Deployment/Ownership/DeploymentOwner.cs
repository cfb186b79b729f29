namespace RedisTopologies.Hosting.Publishing.Deployment.Ownership;

/// <summary>Identifies the AppHost and the environment that deployed objects and volumes belong to.</summary>
/// <param name="Environment">The host environment, such as <c>staging</c>.</param>
/// <param name="Id">The AppHost's ID.</param>
internal sealed record DeploymentOwner(string Environment, string Id)
{
    /// <summary>The label or key that stores an owner. Its suffix is the version of the format.</summary>
    public const string Key = "redis-topologies.owner-v1";

    public override string ToString() => $"{Environment}/{Id}";

    /// <summary>Returns the reason why this owner must not change a deployment, or null if it may.</summary>
    /// <param name="record">What the target knows about the deployment.</param>
    /// <param name="adopts">Whether the user has declared that a deployment without a recorded owner is this one.</param>
    public string? FindConflict(OwnerRecord record, bool adopts)
    {
        var remedy = $"If that deployment and its volumes no longer exist, run '{record.DeleteCommand}'.";
        return record.Owner?.Split('/') switch
        {
            null => record.Doubt is null || adopts ? null
                : $"{record.Subject} already exists, and {record.Doubt}. {record.Alternative} "
                    + $"If it's this deployment, set {DeploymentSettings.AdoptKey} to true once.",
            [var environment, _] when environment != Environment =>
                $"{record.Subject} belongs to the environment '{environment}', not '{Environment}'. {record.Alternative} {remedy}",
            [_, var id] => id == Id ? null
                : $"{record.Subject} belongs to another AppHost, whose ID is '{id}'. {record.Alternative} "
                    + $"If it's this application, set {DeploymentSettings.IdKey} to '{id}' in the AppHost's appsettings.json. {remedy}",
            _ => $"{record.Subject} has an owner that this version can't read. {record.Alternative} {remedy}",
        };
    }
}

/// <summary>Describes who owns a Compose project or a name in a Kubernetes namespace.</summary>
/// <param name="Subject">The project or object, for messages.</param>
/// <param name="Owner">The recorded owner, or null if there is none.</param>
/// <param name="Doubt">The reason to suspect that a subject without an owner is another deployment, or null if there is none.</param>
internal sealed record OwnerRecord(string Subject, string? Owner, string? Doubt)
{
    /// <summary>The doubt about a subject that nothing links to this AppHost.</summary>
    public const string NoEvidence = "has no recorded owner, so it might belong to another application or environment";

    /// <summary>The doubt about a subject that looks the same in every environment, when the environment isn't production.</summary>
    public const string NotProduction = "has no recorded owner, so it might be production's";

    /// <summary>Gets a sentence that explains how to deploy next to the subject.</summary>
    public required string Alternative { get; init; }

    /// <summary>Gets the command that records the current deployment as the owner.</summary>
    public required IReadOnlyList<string> CreateCommand { get; init; }

    /// <summary>Gets the command that the user runs to delete the record.</summary>
    public required string DeleteCommand { get; init; }
}
