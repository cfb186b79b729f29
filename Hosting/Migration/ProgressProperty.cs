using RedisLib.Administration.Migration;

namespace RedisTopologies.Hosting.Migration;

/// <summary>
/// Shows the progress of a migration as a resource property in the dashboard. The property is removed when this instance is disposed.
/// </summary>
internal sealed class ProgressProperty(ResourceNotificationService notifications, IResource resource)
    : IProgress<MigrationProgress>, IAsyncDisposable
{
    /// <summary>
    /// The name of the property. It has no <c>redis.</c> prefix because each status update replaces the properties with that prefix.
    /// </summary>
    public const string Name = "migration.progress";

    private Task _publishing = Task.CompletedTask;

    public void Report(MigrationProgress value) => _publishing = PublishAsync(
        _publishing, [new(Name, value.ToString()) { DisplayName = "Migration", IsHighlighted = true }]);

    public async ValueTask DisposeAsync() => await PublishAsync(_publishing, []).ConfigureAwait(false);

    private async Task PublishAsync(Task previous, ResourcePropertySnapshot[] shown)
    {
        await previous.ConfigureAwait(false);
        await notifications.PublishUpdateAsync(
            resource, snapshot => snapshot with { Properties = [.. snapshot.Properties.Where(one => one.Name != Name), .. shown] })
            .ConfigureAwait(false);
    }
}
