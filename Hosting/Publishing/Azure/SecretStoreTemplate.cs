namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Generates the Bicep file that updates the <see cref="SecretStore"/>, by adding an application's secrets to the rules.</summary>
internal static class SecretStoreTemplate
{
    public const string File = "redis-secrets.bicep";

    /// <summary>Returns the file's text, and the manifest expressions for all parameters except the environment's ID.</summary>
    public static (string Text, IEnumerable<KeyValuePair<string, string>> Parameters) Write(
        IEnumerable<SecretInput> inputs, ParameterResource salt, ParameterResource force, IReadOnlyList<TopologyDeployment> topologies)
    {
        var parameters = new BicepParameters();
        var saltValue = parameters.Declare(salt.ValueExpression, isSecret: true);
        var forceValue = parameters.Declare(force.ValueExpression, isSecret: true);
        var inputLines = string.Concat(inputs.Select(input => WriteInput(input, parameters)));
        var text = $$"""
            // Updates the application's secrets.
            {{parameters}}param containerAppEnvironmentId string
            param storeName string
            param backupName string
            #disable-next-line no-unused-params
            param earlierNodes array

            var unset = {{Placeholder.Length}}
            var force = {{forceValue}}
            var inputs = [
              { name: '{{SecretStore.SaltName}}', variable: '', value: '', initial: {{saltValue}}, length: 0, remedy: '' }
            {{inputLines}}]
            {{string.Concat(topologies.Select(WriteNode))}}
            var deployed = flatten([{{string.Join(", ", topologies.Select(topology => $"{GetIdentifier(topology)}_secrets"))}}])

            {{EmbeddedFile.Read(File)}}
            """;
        string[] outputs = ["storeName", "backupName", "earlierNodes"];
        return (
            text,
            outputs.Select(name => KeyValuePair.Create(name, $"{{{SecretStore.BackupEntryName}.outputs.{name}}}"))
                .Concat(parameters.Values));
    }

    private static string GetIdentifier(TopologyDeployment topology) => BicepText.ToIdentifier(topology.Topology.Name);

    private static string WriteInput(SecretInput input, BicepParameters parameters)
    {
        // The length of the values that azd generates from the default.
        var length = (input.Initial ?? input.Parameter).Default is GenerateParameterDefault rules
            ? Math.Max(rules.MinLength, rules.MinLower + rules.MinUpper + rules.MinNumeric + rules.MinSpecial)
            : 0;
        return $$"""
              {
                name: '{{SecretStore.GetSecretName(input.Parameter.Name)}}'
                variable: '{{AzdParameters.GetVariableName(input.Parameter.Name)}}'
                value: {{parameters.Declare(input.Parameter.ValueExpression, isSecret: true)}}
                initial: {{(input.Initial is null ? "''" : parameters.Declare(input.Initial.ValueExpression, isSecret: true))}}
                length: {{length}}
                remedy: {{BicepText.Quote(GetRemedy(input))}}
              }

            """;
    }

    /// <summary>Returns what the user can do if the store rejects a value.</summary>
    private static string GetRemedy(SecretInput input)
    {
        var name = input.Parameter.Name;
        return input.Initial is null
            ? $"Set it to the secret {SecretStore.GetSecretName(name)} of the job redis-secrets, or choose a new value."
            : $"Remove the variable and run azd env config unset infra.parameters.{name.Replace('-', '_')}, or choose a new value.";
    }

    /// <summary>Returns the declarations that read the secrets of a topology's first node, under their names in the store.</summary>
    private static string WriteNode(TopologyDeployment topology)
    {
        var (name, node) = (GetIdentifier(topology), BicepText.Quote(topology.Groups[0].Nodes[0]));
        var names = string.Concat(topology.Secrets.Select(
            secret => $"  '{NodeApps.GetSecretName(secret.Key)}': '{SecretStore.GetSecretName(secret.Value.Name)}'\n"));
        return $$"""

            resource {{name}}_node 'Microsoft.App/containerApps@2025-07-01' existing = if (contains(earlierNodes, {{node}})) {
              name: {{node}}
            }

            var {{name}}_names = {
            {{names}}}
            var {{name}}_secrets = contains(earlierNodes, {{node}})
              ? map({{name}}_node!.listSecrets().value, secret => { name: {{name}}_names[?secret.name] ?? '', value: secret.value })
              : []

            """;
    }
}

/// <summary>Describes the parameters that provide a stored secret.</summary>
/// <param name="Parameter">The parameter that the user can set.</param>
/// <param name="Initial">The parameter that generates the first value, or null if each machine must send the value.</param>
internal sealed record SecretInput(ParameterResource Parameter, ParameterResource? Initial);
