using Cairn.Security;

namespace Cairn.Http.Xml;

/// <summary>How S3's documents call an account beside its canonical id.</summary>
public static class S3Owner
{
    private const string OfStore = "cairn";

    /// <summary>Accounts can be renamed and have no unique names, so the others go by their ids.</summary>
    public static string GetDisplayName(Account account) => account.IsStore ? OfStore : account.Id;
}
