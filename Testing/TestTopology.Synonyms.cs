using System.ComponentModel;

namespace RedisTopologies.Testing;

/// <summary><content>Contains released names that keep working but are hidden from IntelliSense.</content></summary>
public sealed partial class TestTopology
{
    /// <summary>An earlier name for <see cref="Primaries"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<TestNode> Masters => Primaries;

    /// <summary>An earlier name for <see cref="PrimaryAsync"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<TestNode> MasterAsync(string key = "") => PrimaryAsync(key);

    /// <summary>An earlier name for <see cref="KillPrimaryAsync()"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task KillMasterAsync() => KillPrimaryAsync();

    /// <summary>An earlier name for <see cref="KillPrimaryAsync(string)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task KillMasterAsync(string key) => KillPrimaryAsync(key);

    /// <summary>An earlier name for <see cref="PausePrimaryAsync()"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task PauseMasterAsync() => PausePrimaryAsync();

    /// <summary>An earlier name for <see cref="PausePrimaryAsync(string)"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task PauseMasterAsync(string key) => PausePrimaryAsync(key);
}
