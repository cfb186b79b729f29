using NodeAgent.Host;
using NodeAgent.Host.Common;
using NodeAgent.Host.Kubernetes;
using NodeAgent.Host.Platform;

// Each command is in a separate method, so that a probe doesn't load the assemblies that only the agent needs.
return args switch
{
    [var directory, HealthProbe.Ready or HealthProbe.Alive] => HealthProbe.Run(directory, args[1]),
    [var directory] => NodeRunner.Run(directory, serverCommand: []),
    [var directory, "start", .. var serverCommand] => NodeRunner.Run(directory, serverCommand),
    [_, "leave" or "promote" or "resized"] or [_, "resized", _] => OperatorCommand.Run(args[1..]),
    [_, "kubernetes"] => Sidecar.Run(NodeEnvironment.Get),
    _ => Output.Fail("Usage: sh SCRIPT [start|ready|alive|leave|promote|resized [SHAPE]]"),
};
