namespace Cairn.Client.Admin;

/// <summary>A setting of a node.</summary>
/// <param name="Name">Its variable, such as CAIRN_REGION.</param>
/// <param name="Origin">default, argument, variable or file; changed for a value that was set while the node runs.</param>
/// <param name="Description">What it does.</param>
public sealed record SettingReport(string Name, string Origin, string Description)
{
    /// <summary>Null if it is not set, or secret. Of a URL only scheme, host and port are told.</summary>
    public string? Value { get; init; }

    /// <summary>The flag, variable or file that gave the value; null for a default.</summary>
    public string? Source { get; init; }

    public bool IsSecret { get; init; }
}
