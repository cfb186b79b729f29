namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Generates the Bicep file that updates the <see cref="SecretStore"/>, by adding an application's secrets to the rules.</summary>
internal static class SecretStoreTemplate
{
    public const string File = "redis-secrets.bicep";

    /// <summary>Returns the file's text, and the manifest expressions for all parameters except the environment's ID.</summary>
    public static (string Text, IEnumerable<KeyValuePair<string, string>> Parameters) Write(
        IEnumerable<SecretInput> inputs, ParameterResource salt, IReadOnlyList<TopologyDeployment> topologies)
    {
        var parameters = new BicepParameters();
        var saltValue = parameters.Declare(salt.ValueExpression, isSecret: true);
        var inputLines = string.Concat(inputs.Select(input => WriteInput(input, parameters)));
        var text = $$"""
            // Updates the application's secrets.
            {{parameters}}param containerAppEnvironmentId string
            param storeName string
            param backupName string
            #disable-next-line no-unused-params
            param earlierNodes array

            var unset = {{Placeholder.Length}}
            var salt = {{saltValue}}
            var inputs = [
              { name: '{{SecretStore.SaltName}}', variable: '', value: '', initial: salt, length: 0 }
            {{inputLines}}]
            {{string.Concat(topologies.Select(WriteNode))}}
            var deployed = flatten([{{string.Join(", ", topologies.Select(topology => $"{GetIdentifier(topology)}_secrets"))}}])

            {{BicepText.Read(File)}}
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
        var length = input.Initial?.Default is GenerateParameterDefault rules
            ? Math.Max(rules.MinLength, rules.MinLower + rules.MinUpper + rules.MinNumeric + rules.MinSpecial)
            : 0;
        return $$"""
              {
                name: '{{SecretStore.GetSecretName(input.Parameter.Name)}}'
                variable: '{{AzdParameters.GetVariableName(input.Parameter.Name)}}'
                value: {{parameters.Declare(input.Parameter.ValueExpression, isSecret: true)}}
                initial: {{(input.Initial is null ? "''" : parameters.Declare(input.Initial.ValueExpression, isSecret: true))}}
                length: {{length}}
              }

            """;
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
/// <param name="Initial">The parameter that generates the first value, or null if the store always takes the parameter's value.</param>
internal sealed record SecretInput(ParameterResource Parameter, ParameterResource? Initial);
