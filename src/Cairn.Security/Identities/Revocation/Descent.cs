namespace Cairn.Security.Identities.Revocation;

/// <summary>Whether an access key stems from a source.</summary>
internal enum Descent
{
    None,

    /// <summary>The key's record of its creators is not exact enough to rule it out.</summary>
    Possible,

    Certain,
}
