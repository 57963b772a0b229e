namespace Cairn.Client.Admin;

/// <summary>The parameters with which an identity provider sent a browser back to the console.</summary>
/// <param name="Code">The authorization code.</param>
/// <param name="State">As in <see cref="ProviderVisit"/>.</param>
/// <param name="Issuer">The parameter iss, if there was one.</param>
public sealed record ProviderReturn(string Code, string State, string? Issuer = null)
{
    /// <summary>Without the code.</summary>
    public override string ToString() => "return from an identity provider";
}
