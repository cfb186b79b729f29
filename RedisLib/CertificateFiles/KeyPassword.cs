namespace RedisLib.CertificateFiles;

/// <summary>The password of an encrypted key or a PFX file.</summary>
/// <param name="Setting">The setting that provides the password, for error messages.</param>
/// <param name="Value">The password, or an empty string if none is set.</param>
internal sealed record KeyPassword(string Setting, string Value)
{
    /// <summary>Returns the name of the setting, never the password.</summary>
    public override string ToString() => Setting;
}
