namespace RaftNode.Backups.Stores;

/// <summary>Creates the client for an <c>s3://</c> or <c>azure://</c> backup location, without sending a request.</summary>
/// <remarks>The host process supplies the factory, so the server library doesn't depend on the cloud SDKs.</remarks>
/// <exception cref="IOException">An environment variable is missing or invalid.</exception>
internal delegate IObjectStore CloudStoreFactory(StoreLocation location, StoreVariables variables);
