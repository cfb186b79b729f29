using System.Net;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using Simulation.Mutants;

namespace Simulation.World;

/// <summary>The parts that machines have in common.</summary>
/// <param name="Send">Has a message carried.</param>
/// <param name="Connect">Connects a machine with another one.</param>
/// <param name="Wake">Has a machine do a round.</param>
/// <param name="Appended">Told of each entry that a member has its disk write, and of the position before it.</param>
/// <param name="Mutant">The defect that the servers have on purpose, or none.</param>
/// <param name="Tuning">The settings of the servers.</param>
internal sealed record Machinery(
    Action<RaftMessage> Send,
    Func<SimulatedMachine, IPEndPoint, SimulatedSocket> Connect,
    Action<SimulatedMachine> Wake,
    Action<LogPosition, LogEntry> Appended,
    Mutant Mutant,
    Tuning Tuning);
