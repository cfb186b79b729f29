using RedisTopologies.Hosting.Drills.Requests.HttpFiles;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Describes text that a response must contain.</summary>
/// <param name="Text">The text, with its variables.</param>
/// <param name="Writer">The earlier request that writes the text, or null if there is none.</param>
internal sealed record Expectation(string Text, FileRequest? Writer)
{
    public WriteHistory History { get; } = new();
}

/// <summary>Represents a request that a journey sends in every pass.</summary>
/// <param name="Label">The name of the step in reports.</param>
/// <param name="Source">The request in the file.</param>
/// <param name="SignIns">The sign-ins that the request needs. The last one provides its cookies.</param>
/// <param name="Expectations">The texts that the response must contain.</param>
internal sealed record JourneyStep(
    string Label, FileRequest Source, IReadOnlyList<SignIn> SignIns, IReadOnlyList<Expectation> Expectations)
{
    /// <summary>
    /// Gets a value indicating whether the step reads the previous pass's write. A lost invalidation shows only then, because the next
    /// write invalidates the same entry.
    /// </summary>
    public bool IsReread { get; init; }

    /// <summary>Gets or sets the first successful response, which shows what a signed-in user gets.</summary>
    public HttpReply? FirstSuccess { get; set; }

    /// <summary>Gets the requests that must have succeeded in the same pass.</summary>
    public IEnumerable<FileRequest> Prerequisites =>
        Source.Dependencies.Concat(Expectations.Select(one => one.Writer).OfType<FileRequest>());
}
