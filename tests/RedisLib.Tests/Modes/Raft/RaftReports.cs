using System.Text;
using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Modes.Raft;

/// <summary>Creates Raft node reports for tests. Each node's ID is its port number.</summary>
internal static class RaftReports
{
    private const string Group = "0123456789abcdef0123456789abcdef";

    public static RaftNodeReport Leader(int port, params int[] others) =>
        Report(port, "leader", leader: port, others) with { IsServing = true };

    public static RaftNodeReport Follower(int port, int of, params int[] others) => Report(port, "follower", leader: of, others);

    public static RaftNodeReport NewNode(int port, string state = "uninitialized") => new(
        At(port), new RaftInfoReply(state, "", 0, "(none)", IsVoting: false, -1, 0, 0, 0, []), IsServing: false, null);

    public static RaftNodeReport Unresponsive(int port) => new(At(port), null, IsServing: false, $"h:{port} is silent");

    public static RaftNodeReport With(this RaftNodeReport report, Func<RaftInfoReply, RaftInfoReply> change) =>
        report with { Info = change(report.Info!) };

    /// <summary>Formats a step as the target node's endpoint followed by the command line.</summary>
    public static string? FormatStep(RaftStep? step) => step is null
        ? null
        : string.Join(' ', Enumerable.Range(0, step.Command.ArgumentCount).Select(index =>
            Encoding.UTF8.GetString(step.Command.Argument(index))).Prepend($"{step.Node} {step.Command.Name}"));

    private static RaftNodeReport Report(int port, string role, int leader, int[] others) => new(
        At(port),
        new RaftInfoReply(
            "up", Group, port, role, IsVoting: true, leader, Term: 1, CommitIndex: 10, AppliedIndex: 10,
            [.. others.Select(other => new RaftPeer(other, At(other), IsConnected: true, IsVoting: true))]),
        IsServing: false,
        null);
}
