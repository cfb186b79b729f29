using System.ComponentModel;

namespace RedisTopologies.Testing;

/// <summary><content>Contains released names that keep working but are hidden from IntelliSense.</content></summary>
public sealed partial class TestTopology
{
    /// <summary>Provided for backward compatibility. Use <see cref="Primaries"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<TestNode> Masters => Primaries;

    /// <summary>Provided for backward compatibility. Use <see cref="PrimaryAsync"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<TestNode> MasterAsync(string key = "") => PrimaryAsync(key);

    /// <summary>Provided for backward compatibility. Use <see cref="KillPrimaryAsync()"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task KillMasterAsync() => KillPrimaryAsync();

    /// <summary>Provided for backward compatibility. Use <see cref="KillPrimaryAsync(string)"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task KillMasterAsync(string key) => KillPrimaryAsync(key);

    /// <summary>Provided for backward compatibility. Use <see cref="PausePrimaryAsync()"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task PauseMasterAsync() => PausePrimaryAsync();

    /// <summary>Provided for backward compatibility. Use <see cref="PausePrimaryAsync(string)"/> instead.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task PauseMasterAsync(string key) => PausePrimaryAsync(key);
}
