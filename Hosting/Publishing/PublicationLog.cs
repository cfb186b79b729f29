using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Logs the differences between the AppHost's model and the published application, skipping duplicate messages. Messages contain the names
/// of settings but not their values.
/// </summary>
internal sealed partial class PublicationLog(ILogger logger, PublishingTargets target)
{
    private readonly HashSet<(string Subject, string Text)> _written = [];

    public PublishingTargets Target => target;

    /// <summary>
    /// Gets a value indicating whether the files are being written for <c>aspire deploy</c>, which builds the images itself.
    /// </summary>
    public bool IsDeployment { get; init; }

    /// <summary>Logs a warning that a resource's setting isn't published to the target, followed by advice for the user.</summary>
    public void WarnIgnored(string resource, string setting, string advice) => Warn(resource, $"{setting} is ignored. {advice}");

    public void Warn(string subject, string text) => WriteOnce(LogLevel.Warning, subject, text);

    public void Info(string subject, string text) => WriteOnce(LogLevel.Information, subject, text);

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
