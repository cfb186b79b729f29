using System.Net;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using Simulation.Mutants;

namespace Simulation.World;

/// <summary>The callbacks and settings shared by all simulated machines.</summary>
/// <param name="Send">Sends a Raft message over the simulated network.</param>
/// <param name="Connect">Opens a connection from a machine to an endpoint.</param>
/// <param name="Wake">Schedules an event loop iteration on a machine.</param>
/// <param name="Appended">Receives each entry that a node writes to its log, along with the preceding position.</param>
/// <param name="Mutant">The deliberately injected bug, if any.</param>
/// <param name="Tuning">The server settings.</param>
internal sealed record MachineContext(
    Action<RaftMessage> Send,
    Func<SimulatedMachine, IPEndPoint, SimulatedSocket> Connect,
    Action<SimulatedMachine> Wake,
    Action<LogPosition, LogEntry> Appended,
    Mutant Mutant,
    Tuning Tuning);
