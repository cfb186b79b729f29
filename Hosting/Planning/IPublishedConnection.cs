using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Describes how apps connect to a topology after it's deployed.</summary>
internal interface IPublishedConnection
{
    /// <summary>Gets a value indicating whether the topology's nodes are published as containers.</summary>
    bool HasOwnServers { get; }

    /// <summary>Gets the TLS settings for apps, or null if TLS isn't enabled.</summary>
    ClientTls? ClientTls { get; }

    ReferenceExpression ConnectionString { get; }

    IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties { get; }

    /// <summary>Gets the server addresses that are listed in the connection string.</summary>
    IReadOnlyList<SeedAddress> SeedAddresses { get; }

    /// <summary>
    /// Gets the address of the Service that leads to the primary on Kubernetes, or null if the topology has no such Service or another
    /// publisher deploys it.
    /// </summary>
    SeedAddress? PrimaryServiceAddress { get; }

    /// <summary>Gets the address of the primary Service on Kubernetes, and of the first data node elsewhere.</summary>
    SeedAddress PrimaryAddress { get; }

    /// <summary>Returns an expression that has one value on Kubernetes and another value, or none, on the other targets.</summary>
    ReferenceExpression ChooseByTarget(ReferenceExpression onKubernetes, ReferenceExpression? elsewhere);
}
