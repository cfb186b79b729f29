using System.Diagnostics.CodeAnalysis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>The exception that is thrown when a scenario uses an earlier <see cref="ExplorerRun"/>. It always fails the run.</summary>
[SuppressMessage("Design", "RCS1194", Justification = "The message is always the same.")]
internal sealed class RunEndedException() : InvalidOperationException(
    $"This {nameof(ExplorerRun)} has ended. Create everything that uses it inside the scenario, and don't keep it for another run.");
