using System.ComponentModel;
using System.Reflection;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>Tests the released names that have been replaced. <see cref="TopologyTests"/> runs them against real servers.</summary>
public sealed class SynonymTests
{
    [Theory]
    [InlineData(typeof(FaultRunner), nameof(FaultRunner.DeposedMasters), nameof(FaultRunner.DeposedPrimaries))]
    [InlineData(typeof(Fault), nameof(Fault.IsolatePrimary), nameof(Fault.PartitionPrimary))]
    [InlineData(typeof(ExplorerFaults), nameof(ExplorerFaults.Failover), nameof(ExplorerFaults.LossyFailover))]
    [InlineData(typeof(TestNode), nameof(TestNode.CutOffAsync), nameof(TestNode.PartitionAsync))]
    [InlineData(typeof(TestNode), nameof(TestNode.IsMaster), nameof(TestNode.IsPrimary))]
    [InlineData(typeof(TestTopology), nameof(TestTopology.Masters), nameof(TestTopology.Primaries))]
    [InlineData(typeof(TestTopology), nameof(TestTopology.MasterAsync), nameof(TestTopology.PrimaryAsync))]
    [InlineData(typeof(TestTopology), nameof(TestTopology.KillMasterAsync), nameof(TestTopology.KillPrimaryAsync))]
    [InlineData(typeof(TestTopology), nameof(TestTopology.PauseMasterAsync), nameof(TestTopology.PausePrimaryAsync))]
    public void A_synonym_is_hidden_from_IntelliSense_and_causes_no_warning(Type type, string synonym, string name)
    {
        Assert.All(type.GetMember(synonym), member =>
        {
            Assert.Equal(EditorBrowsableState.Never, member.GetCustomAttribute<EditorBrowsableAttribute>()?.State);
            Assert.Null(member.GetCustomAttribute<ObsoleteAttribute>());
        });
        Assert.All(type.GetMember(name), member => Assert.Null(member.GetCustomAttribute<EditorBrowsableAttribute>()));
    }

    [Fact]
    public void Both_names_of_a_partition_create_the_same_fault()
    {
        var duration = TimeSpan.FromSeconds(3);

        Assert.All(
            [Fault.PartitionPrimary(duration), Fault.IsolatePrimary(duration)],
            fault => Assert.Equal(("partition the primary", duration), (fault.ToString(), fault.Duration)));
    }
}
