namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>Holds the password for an encrypted private key or a PFX file.</summary>
/// <param name="Setting">The name of the setting that provides the password, for error messages.</param>
/// <param name="Value">The password, or an empty string if none is set.</param>
internal sealed record KeyPassword(string Setting, string Value)
{
    /// <summary>Returns the setting name so that the password isn't exposed.</summary>
    public override string ToString() => Setting;
}
