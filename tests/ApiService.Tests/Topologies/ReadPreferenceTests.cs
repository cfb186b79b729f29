using ApiService.Topologies;
using Microsoft.Extensions.Configuration;
using RedisLib;

namespace ApiService.Tests.Topologies;

public sealed class ReadPreferenceTests
{
    [Theory]
    [InlineData("cluster", "Redis:ClientName", "api", ReadPreference.Replica)]
    [InlineData("cluster", "Redis:ReadFrom", "Master", ReadPreference.Master)]
    [InlineData("cluster", "Redis:cluster:ReadFrom", "PreferMaster", ReadPreference.PreferMaster)]
    [InlineData("raft", "Redis:ClientName", "api", ReadPreference.PreferMaster)]
    [InlineData("raft", "Redis:ReadFrom", "Replica", ReadPreference.Replica)]
    public void The_API_reads_from_replicas_outside_Raft_unless_it_is_configured_otherwise(
        string name, string setting, string value, ReadPreference expected)
    {
        using var configuration = new ConfigurationManager();
        (configuration[$"ConnectionStrings:{name}"], configuration[setting]) = ("localhost:6379", value);

        ConfiguredTopologies.ReadFromReplicasByDefault(configuration, name);

        Assert.Equal(expected, RedisSettings.Read(configuration, name).ReadFrom);
    }
}
