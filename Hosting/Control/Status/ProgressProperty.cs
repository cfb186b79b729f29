namespace RedisTopologies.Hosting.Control.Status;

/// <summary>Shows progress as a resource property in the dashboard. The property is removed when this instance is disposed.</summary>
/// <param name="notifications">The service that publishes the property.</param>
/// <param name="resource">The resource.</param>
/// <param name="name">The name of the property. It must not start with <c>redis.</c>, because status updates replace those.</param>
/// <param name="displayName">The label of the property.</param>
internal sealed class ProgressProperty(ResourceNotificationService notifications, IResource resource, string name, string displayName)
    : IProgress<object>, IAsyncDisposable
{
    private Task _publishing = Task.CompletedTask;

    public void Report(object value) =>
        _publishing = PublishAsync(_publishing, [new(name, value.ToString()) { DisplayName = displayName, IsHighlighted = true }]);

    public async ValueTask DisposeAsync() => await PublishAsync(_publishing, []).ConfigureAwait(false);

    private async Task PublishAsync(Task previous, ResourcePropertySnapshot[] shown)
    {
        await previous.ConfigureAwait(false);
        await notifications.PublishUpdateAsync(
            resource, snapshot => snapshot with { Properties = [.. snapshot.Properties.Where(one => one.Name != name), .. shown] })
            .ConfigureAwait(false);
    }
}
