namespace RaftNode.Persistence.Snapshots;

/// <summary>Starts a thread and returns an action that joins it.</summary>
/// <param name="run">The code to run on the thread.</param>
internal delegate Action StartThread(Action run);
