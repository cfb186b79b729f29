namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Holds a request in an <c>.http</c> file, with its directives and the requests that it depends on.</summary>
internal sealed class FileRequest(HttpSection section, DrillRequest request)
{
    public int Line => section.Line;

    /// <summary>Gets the name by which variables refer to the request.</summary>
    public string Id { get; } = section.Id;

    public DrillRequest Request { get; set; } = request;

    /// <summary>Gets or sets the reason why the request is skipped, or null.</summary>
    public string? Error { get; set; } = section.Error;

    /// <summary>Gets or sets the port in the URL, or null if the URL has no local host.</summary>
    public int? Port { get; set; }

    /// <summary>Gets or sets a value indicating whether the URL is on another machine. Its path can be secret, as in a webhook.</summary>
    public bool IsRemote { get; set; }

    /// <summary>Gets or sets the texts that the response must contain.</summary>
    public IReadOnlyList<string> Expected { get; set; } = [];

    /// <summary>Gets or sets the request that returns the page with the <see cref="Form"/>.</summary>
    public FileRequest? Page { get; set; }

    /// <summary>Gets the requests that variables refer to, keyed by name.</summary>
    public Dictionary<string, FileRequest> References { get; } = new(StringComparer.Ordinal);

    public string? Resource { get; } = section.GetDirective("resource");

    /// <summary>Gets the number or name of the form to submit, which can be empty, or null if the request doesn't submit one.</summary>
    public string? Form { get; } = section.GetDirective("form");

    /// <summary>Gets whether the request signs in, or null if the file doesn't say.</summary>
    public bool? SignsIn { get; } = !section.GetDirective("sign-in")?.Equals("false", StringComparison.OrdinalIgnoreCase);

    public bool KeepsCookies { get; } = section.GetDirective("no-cookie-jar") is null;

    public bool HasExpectation { get; } = section.GetDirective("expect") is not null;

    public bool HasScript => section.HasScript;

    public IEnumerable<FileRequest> Dependencies => References.Values.Append(Page).OfType<FileRequest>();

    /// <summary>Gets the name of the request in warnings.</summary>
    public string Title => (section.GetDirective("name"), section.Url is null || IsRemote) switch
    {
        (null, true) => "the request",
        (null, false) => Request.Label,
        (var name, true) => $"'{name}'",
        (var name, false) => $"'{name}' ({Request.Label})",
    };
}
