using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>A named policy.</summary>
/// <param name="Name">Of the policy.</param>
/// <param name="IsBuiltIn">It belongs to Cairn and cannot be changed.</param>
/// <param name="Users">To whom it is attached.</param>
/// <param name="Groups">To which groups it is attached.</param>
public sealed record PolicyReport(string Name, bool IsBuiltIn, IReadOnlyList<string> Users, IReadOnlyList<string> Groups)
{
    /// <summary>Null in lists.</summary>
    public JsonElement? Document { get; init; }

    /// <summary>The roles to which it is attached, or null if there are none.</summary>
    public IReadOnlyList<string>? Roles { get; init; }
}
