using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Logs where a published application differs from the AppHost, each line once. Lines hold names, never values.</summary>
internal sealed partial class PublicationLog(ILogger logger, PublishingTargets target)
{
    private readonly HashSet<(string Subject, string Text)> _written = [];

    public PublishingTargets Target => target;

    /// <summary>Whether the files are written for <c>aspire deploy</c>, which builds the images.</summary>
    public bool IsDeployment { get; init; }

    /// <summary>Names a setting of a resource that the target does not get, and what follows from that.</summary>
    public void LeftOut(string resource, string setting, string advice) => Warn(resource, $"{setting} is left out. {advice}");

    public void Warn(string subject, string text) => WriteOnce(LogLevel.Warning, subject, text);

    public void Inform(string subject, string text) => WriteOnce(LogLevel.Information, subject, text);

    private void WriteOnce(LogLevel level, string subject, string text)
    {
        if (_written.Add((subject, text)))
        {
            Write(logger, level, subject, target, text);
        }
    }

    [LoggerMessage(EventId = 100, Message = "{Subject} ({Target}): {Text}")]
    private static partial void Write(ILogger logger, LogLevel level, string subject, PublishingTargets target, string text);
}
