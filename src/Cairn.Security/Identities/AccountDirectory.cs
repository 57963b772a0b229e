using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Objects;
using Cairn.Objects.Documents;

namespace Cairn.Security.Identities;

/// <summary>The accounts beside the store's own: for each, where its users, groups, access keys and policies are.</summary>
/// <remarks>
/// Purpose: a request finds the account of its access key in memory, as it finds the users of the store.
/// Invariants: only accounts that exist are kept in memory, so that names which somebody makes up take none.
/// Concurrency: any thread.
/// </remarks>
/// <param name="documents">Where they are.</param>
/// <param name="open">Makes the store of one account.</param>
public sealed class AccountDirectory(DocumentCatalog documents, Func<Account, IdentityStore> open)
{
    /// <summary>Begins the names of the accounts' documents; the id follows.</summary>
    internal const string Folder = IdentityStore.DocumentName + "/";

    /// <summary>Accounts in use at a time. With more, the memory starts empty again, which costs a read for each.</summary>
    private const int MostKept = 10_000;

    /// <summary>Documents that are read at once; each can have a megabyte.</summary>
    private const int PageSize = 20;

    private readonly ConcurrentDictionary<long, IdentityStore> _kept = new();

    /// <summary>The users of an account; they need not be there.</summary>
    public IdentityStore Open(Account account)
    {
        ArgumentNullException.ThrowIfNull(account);
        return Find(AccountKey.NumberOf(account)) ?? open(account);
    }

    /// <summary>Returns the identities of each account that can be read.</summary>
    public async IAsyncEnumerable<IdentityDirectory> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? after = "";
        while (after is not null && await ListAsync(after, cancellationToken) is { } page)
        {
            foreach ((Account account, _) in page.Accounts)
            {
                if ((await Open(account).ReadAsync(cancellationToken)).Directory is { } directory)
                {
                    yield return directory;
                }
            }

            after = page.Next;
        }
    }

    /// <summary>Returns the account whose identities a document holds.</summary>
    internal static Account OwnerOf(Document document) =>
        document.Name == IdentityStore.DocumentName ? Account.Store : Account.Of(document.Name[Folder.Length..]);

    /// <summary>All accounts are read again when they are needed.</summary>
    internal void Forget() => _kept.Clear();

    /// <summary>The users of an account that is in memory; null when it is not.</summary>
    internal IdentityStore? Find(long number) => _kept.GetValueOrDefault(number);

    /// <summary>The identities of an account, for a request by one of its users.</summary>
    internal async ValueTask<(IdentityDirectory? Directory, IdentityProblem? Problem)> LoadAsync(
        long number, CancellationToken cancellationToken)
    {
        IdentityStore store = Find(number) ?? open(AccountKey.ToAccount(number));
        (IdentityDirectory? directory, IdentityProblem? problem) = await store.LoadAsync(cancellationToken);
        if (directory?.State.Account is not null)
        {
            if (_kept.Count >= MostKept)
            {
                _kept.Clear();
            }

            _kept[number] = store;
        }

        return (directory, problem);
    }

    /// <summary>A page of accounts by id, with what is stored of them; or null when too few drives answer.</summary>
    /// <param name="after">The id to go on behind; empty: from the first.</param>
    /// <param name="cancellationToken">There is no page.</param>
    internal async ValueTask<(IReadOnlyList<(Account Account, Document Document)> Accounts, string? Next)?> ListAsync(
        string after, CancellationToken cancellationToken)
    {
        ObjectResult<DocumentPage> page = await documents.ListAsync(
            Folder, after.Length == 0 ? "" : Folder + after, PageSize, cancellationToken);
        return page.IsOk
            ? ([.. page.Value.Documents.Select(document => (OwnerOf(document), document))],
                page.Value.Next?[Folder.Length..])
            : null;
    }
}
