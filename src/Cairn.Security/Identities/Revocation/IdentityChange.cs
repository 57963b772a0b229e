using Cairn.Security.Identities.Changes;

namespace Cairn.Security.Identities.Revocation;

/// <summary>The identities of one account before and after a change.</summary>
public sealed record IdentityChange(IdentityDirectory Before, IdentityDirectory After, DateTimeOffset Now)
{
    /// <summary>The source that the request named. What remains of it is reported even if nothing changed.</summary>
    public string? Subject { get; init; }

    /// <summary>The keys for which it cannot be known whether they stem from the subject.</summary>
    public IReadOnlyList<string> Suspects { get; init; } = [];

    /// <summary>Describes an edit that has been stored.</summary>
    public static IdentityChange Of(IdentityEdit edit) => new(edit.Before, edit.ToDirectory(), edit.Now);

    /// <summary>Completes an edit as storing it would, and describes it.</summary>
    public static IdentityChange Preview(IdentityEdit edit)
    {
        Endings.Apply(edit, hasAuthor: true);
        return Of(edit);
    }
}
