using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Agent;
using RedisTopologies.Hosting.Publishing.Variables;
using RedisTopologies.Hosting.Publishing.Workloads;
using static RedisTopologies.Hosting.Publishing.PublishedApplication;

namespace RedisTopologies.Hosting.Publishing.Compose;

/// <summary>
/// Generates the Docker Compose files for an application: docker-compose.yaml, the node scripts and a .env file for secrets.
/// </summary>
internal static class ComposeWriter
{
    public const string EnvFile = ".env";
    public const string ComposeFile = "docker-compose.yaml";
    public const string ProjectVariable = "COMPOSE_PROJECT_NAME";

    /// <summary>The grace period for a node to fail over, send remaining writes to its replicas and exit.</summary>
    public const string StopGracePeriod = "40s";

    public const string RestartPolicy = "unless-stopped";

    /// <summary>The time that a server has to load its data before failed health checks mark it as unhealthy.</summary>
    public const string StartPeriod = "600s";

    private const string Header = "# This file is overwritten on every publish. Put your changes in docker-compose.override.yaml.\n";

    /// <summary>
    /// Environment variables that shells and operating systems commonly set. Compose gives these precedence over the values in the .env
    /// file.
    /// </summary>
    private static readonly string[] ShellVariables =
    [
        "HOME", "HOST", "HOSTNAME", "LANG", "LANGUAGE", "MAIL", "NAME", "OS", "PATH", "PWD", "SHELL",
        "TEMP", "TERM", "TMP", "USER", "USERNAME",
    ];

    public static IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log)
    {
        ReportVariableConflicts(application, log);
        var ports = HostPorts.Assign(application.Services, log);
        var groups = application.Topologies.SelectMany(topology => topology.Groups.Select(group => (Topology: topology, Group: group)))
            .ToArray();
        var services = ComposeRuntime.Create(application, log)
            .Concat(groups.SelectMany(one => CreateNodeServices(application, one.Topology, one.Group)))
            .Concat(application.Services.Select(
                one => (one.HostName, (object?)new ComposeService(application, one, log).Write(ports[one.Name]))));
        var volumes = groups.SelectMany(one =>
            one.Group.Nodes).Concat(application.Services.SelectMany(service => service.PersistentVolumes))
            .Concat(application.Topologies.SelectMany(GetBackupVolumes))
            .Concat(application.Topologies.SelectMany(GetShapeVolumes))
            .Concat(groups.Length == 0 ? [] : [ComposeRuntime.Name])
            .Distinct(StringComparer.Ordinal);
        var files = groups.Select(one => GetScript(one.Group)).Concat(groups.Length == 0 ? [] : [ComposeRuntime.Script])
            .ToDictionary(script => script.Path, script => script.Text, StringComparer.Ordinal);
        files.Add(ComposeFile, Header + Yaml.Write(Yaml.Map(
            ("services", Yaml.Map(services, service => service)),
            ("volumes", Yaml.Map(volumes, volume => (volume, Yaml.Empty))))));
        files.Add(EnvFile, WriteEnvFile(application, log));
        return files;
    }

    private static ComposeScript GetScript(NodeGroup group) =>
        new(group.ScriptFile, NodeLauncher.Write(NodePlatform.Compose.Apply(group.Settings)));

    /// <summary>
    /// Returns the Compose services for a group of nodes. The first service has the full definition, and the others extend it.
    /// </summary>
    private static IEnumerable<(string Name, object? Service)> CreateNodeServices(
        PublishedApplication application, TopologyDeployment topology, NodeGroup group) =>
        group.Nodes.Select((node, index) => (node, (object?)(index == 0
            ? Yaml.Map(
            [
                ("image", group.Image),
                ("user", $"{group.User}"),
                ("entrypoint", group.Command()),
                ("environment", CreateEnvironment(node, topology)),
                ("volumes", (string[])
                [
                    $"{node}:/data",
                    GetScript(group).Mount,
                    $"{ComposeRuntime.Name}:{NodeRuntime.Directory}:ro",
                    .. GetBackupVolumes(topology).Select(volume => $"{volume}:{PublishedBackup.Directory}"),
                    .. GetShapeVolumes(topology).Select(volume => $"{volume}:{PublishedShape.ComposeDirectory}"),
                ]),
                ("healthcheck", Yaml.Map(
                    ("test", (string[])["CMD", .. group.Command(NodeLauncher.Ready)]),
                    ("interval", "10s"),
                    ("timeout", "5s"),
                    ("start_period", StartPeriod))),
                ("labels", Yaml.Map((NodeLauncher.ProtocolLabel, NodeLauncher.Protocol))),
                ("depends_on", ComposeRuntime.GetDependencies(topology)),
                ("stop_grace_period", StopGracePeriod),
                ("restart", RestartPolicy),
                .. ComposeResources.Create(WorkloadSizes.GetFor(group, topology, application.Workloads[topology.Topology.Name])),
            ])
            : Yaml.Map(
                ("extends", Yaml.Map(("service", group.Nodes[0]))),
                ("environment", Yaml.Map((NodeGroup.NameVariable, node), GetShapeVariable(node, topology))),
                ("volumes", (string[])[$"{node}:/data"])))));

    private static string[] GetBackupVolumes(TopologyDeployment topology) =>
        topology.Topology.Settings.Backup?.Volume is { } volume ? [volume.Name] : [];

    private static string[] GetShapeVolumes(TopologyDeployment topology) =>
        topology.Shape is null ? [] : [$"{topology.Groups[0].Name}-shape"];

    /// <summary>
    /// Returns the variable that holds the topology's counts. Only the first server has a value, so a resize recreates no other node. That
    /// server shares the counts through a volume, which also reaches the containers of removed nodes.
    /// </summary>
    private static (string Key, object? Value) GetShapeVariable(string node, TopologyDeployment topology) =>
        (PublishedShape.Variable, topology.Shape is null ? null : node == topology.Groups[0].Nodes[0] ? $"{topology.Shape}" : string.Empty);

    private static IReadOnlyDictionary<string, object> CreateEnvironment(string node, TopologyDeployment topology) => Yaml.Map(
    [
        (NodeGroup.NameVariable, node),
        GetShapeVariable(node, topology),
        .. topology.Secrets.Select(secret => (secret.Key, (object?)GetPlaceholder(secret.Value))),
    ]);

    /// <summary>
    /// Returns the Compose variable reference for a parameter. The reference makes Compose fail if the value is empty, unless the
    /// parameter's default is empty.
    /// </summary>
    public static string GetPlaceholder(ParameterResource parameter) => ParameterFile.GetDefault(parameter) is ""
        ? $"${{{GetVariableName(parameter.Name)}-}}"
        : $"${{{GetVariableName(parameter.Name)}:?set it in {EnvFile}}}";

    private static void ReportVariableConflicts(PublishedApplication application, PublicationLog log)
    {
        var taken = ShellVariables.Concat(application.Services.Where(service => service.IsBuilt).Select(ComposeService.GetImageVariable));
        var names = application.Parameters.Select(parameter => parameter.Name);
        foreach (var name in names.IntersectBy(taken, GetVariableName, StringComparer.Ordinal))
        {
            log.Warn(name, $"The variable {GetVariableName(name)} conflicts with a shell or image name variable. Rename the parameter.");
        }
    }

    private static string WriteEnvFile(PublishedApplication application, PublicationLog log) => string.Concat(
    [
        ParameterFile.Write("Docker Compose reads this file.", application.Parameters, log),
        // Set the project name here because Compose V1 doesn't support it in docker-compose.yaml.
        $"{ProjectVariable}={application.Name}\n",
    ]);
}
