namespace NodeAgent.Core.Nodes;

/// <summary>Makes the running server announce the node's new address, such as after its container was reconnected to a network.</summary>
internal sealed class AddressAnnouncer(Node node, ServerRunner server)
{
    public async Task RunAsync()
    {
        var announced = node.Host.Address;
        while (!node.HasEnded)
        {
            var address = node.Host.Address;
            if (address != announced && server.IsServing && server.Role!.AnnouncementCommands is var commands
                && (commands.Length == 0 || await node.RunAsync(commands)))
            {
                announced = address;
            }

            await node.Changed.WaitAsync(Node.IdleInterval);
        }
    }
}
