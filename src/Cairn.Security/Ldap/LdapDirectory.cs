using System.DirectoryServices.Protocols;
using System.Net;

namespace Cairn.Security.Ldap;

/// <summary>Asks the directory whether a name and a password belong together, and for the groups.</summary>
/// <remarks>
/// Steps: (1) connect, with TLS; (2) find the entry of the user, by an account that may search; (3) prove the password, by signing in
/// as the user; (4) find the groups, as in (2).
/// Invariants: nothing secret is said before TLS has begun and the certificate was checked.
/// Failure: a step that fails ends it. Nothing is let in by a fault.
/// Concurrency: blocks the calling thread, for as long as a directory that hangs keeps its connection; see LdapSignIn.
/// </remarks>
internal sealed class LdapDirectory(LdapOptions options, FailureLimit failures)
{
    /// <summary>libldap's code for a wrong name or password.</summary>
    private const int InvalidCredentials = 49;

    /// <summary>
    /// What .NET says of the codes busy (51), unavailable (52) and other (80) in the answer to a sign-in. It passes on nothing else of
    /// them, and throws the same exception for an account that is locked.
    /// </summary>
    private static readonly string[] Troubles = ["The server is busy.", "The server is unavailable.", "An unknown error occurred."];

    /// <summary>A bound for what a wrong filter may find; a token has no room for as many names.</summary>
    private const int MostGroups = 1_000;

    /// <summary>Without attributes; see RFC 4511, 4.5.1.8.</summary>
    private const string NoAttributes = "1.1";

    /// <returns>The entry when the user has signed in, and otherwise whether he was refused or there were too many failures.</returns>
    /// <exception cref="LdapFailureException">The directory cannot be asked.</exception>
    public (LdapOutcome Outcome, LdapEntry? Entry) Find(string name, string password)
    {
        // A sign-in with an empty password succeeds, as nobody in particular (RFC 4513, 5.1.2). The library ends a password at a zero
        // character, so one that begins with it is empty, too.
        if (name.Length == 0 || password.Length == 0 || password.Contains('\0', StringComparison.Ordinal))
        {
            return (LdapOutcome.Refused, null);
        }

        try
        {
            using LdapConnection connection = Connect(); // (1)
            SignInToSearch(connection);
            string attribute = LdapFilter.FindNameAttribute(options.UserFilter) ?? NoAttributes;
            SearchResultEntry[] found = SearchAll( // (2)
                connection, options.UserBase, LdapFilter.Fill(options.UserFilter, name), attribute, most: 1);
            if (found.Length != 1 || found[0].DistinguishedName is not { Length: > 0 } entry)
            {
                return (LdapOutcome.Refused, null);
            }

            if (failures.IsReached(entry))
            {
                return (LdapOutcome.TooManyFailures, null);
            }

            if (!IsPasswordOf(connection, entry, password)) // (3)
            {
                failures.Count(entry);
                return (LdapOutcome.Refused, null);
            }

            // Not as it was typed: directories take many spellings for one name, and policies compare letters.
            string? userName = (found[0].Attributes[attribute]?.GetValues(typeof(string)) as string[])?.Min(StringComparer.Ordinal);
            return (LdapOutcome.SignedIn, new LdapEntry(entry, userName, FindGroups(connection, userName ?? name, entry)));
        }
        catch (Exception failure) when (failure is DirectoryException or DllNotFoundException)
        {
            throw new LdapFailureException($"A request to the directory {options} failed: {failure.Message}", failure);
        }
    }

    private string[] FindGroups(LdapConnection connection, string name, string entry)
    {
        if (options.GroupBase is null || options.GroupFilter is null)
        {
            return [];
        }

        SignInToSearch(connection); // (4)
        SearchResultEntry[] groups = SearchAll(
            connection, options.GroupBase, LdapFilter.Fill(options.GroupFilter, name, entry), NoAttributes, MostGroups);
        return [.. groups.Select(group => group.DistinguishedName)];
    }

    private LdapConnection Connect()
    {
        var connection = new LdapConnection(new LdapDirectoryIdentifier(options.Host, options.Port), null, AuthType.Anonymous)
        {
            AutoBind = false,
        };
        try
        {
            connection.SessionOptions.ProtocolVersion = 3;
            // They would lead the password to other servers.
            connection.SessionOptions.ReferralChasing = ReferralChasingOptions.None;
            connection.SessionOptions.SecureSocketLayer = options.Protection == LdapProtection.Tls;
            if (options.Protection == LdapProtection.StartTls)
            {
                StartTls(connection);
            }

            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private static void StartTls(LdapConnection connection)
    {
        try
        {
            // The library takes the address only with a first request, and would begin TLS with another server before it.
            connection.Bind();
        }
        catch (DirectoryOperationException)
        {
            // A directory may refuse to talk to nobody in particular, or without TLS. The connection is there.
        }
        catch (LdapException failure) when (failure.ErrorCode == InvalidCredentials)
        {
            // Likewise.
        }

        connection.SessionOptions.StartTransportLayerSecurity(null);
    }

    private void SignInToSearch(LdapConnection connection)
    {
        try
        {
            if (options.LookupName is null)
            {
                connection.AuthType = AuthType.Anonymous;
                connection.Bind(null);
            }
            else
            {
                connection.AuthType = AuthType.Basic;
                connection.Bind(new NetworkCredential(options.LookupName, options.LookupPassword));
            }
        }
        catch (DirectoryException failure) when (IsRefusal(failure))
        {
            throw new LdapFailureException(
                $"The directory {options} rejected the lookup account ({options.LookupName ?? "none"}). Check its name and password.",
                failure);
        }
    }

    private static bool IsPasswordOf(LdapConnection connection, string entry, string password)
    {
        try
        {
            connection.AuthType = AuthType.Basic;
            connection.Bind(new NetworkCredential(entry, password));
            return true;
        }
        catch (DirectoryException failure) when (IsRefusal(failure))
        {
            // Also what a directory says of locked accounts and expired passwords.
            return false;
        }
    }

    /// <summary>Whether a directory has judged a name and a password, and not failed to.</summary>
    private static bool IsRefusal(DirectoryException failure) => failure is LdapException { ErrorCode: InvalidCredentials }
        || (failure is DirectoryOperationException && !Troubles.Contains(failure.Message));

    /// <summary>Bases may overlap, so an entry can be found twice.</summary>
    private static SearchResultEntry[] SearchAll(LdapConnection connection, string bases, string filter, string attribute, int most) =>
    [
        .. LdapOptions.SplitBases(bases)
            .SelectMany(root => Search(connection, root, filter, attribute, most).Cast<SearchResultEntry>())
            .DistinctBy(entry => entry.DistinguishedName),
    ];

    private static SearchResultEntryCollection Search(
        LdapConnection connection, string root, string filter, string attribute, int most)
    {
        var request = new SearchRequest(root, filter, SearchScope.Subtree, attribute) { SizeLimit = most };
        try
        {
            return ((SearchResponse)connection.SendRequest(request)).Entries;
        }
        catch (DirectoryOperationException failure) when (failure.Response is SearchResponse { ResultCode: ResultCode.NoSuchObject })
        {
            throw new LdapFailureException($"The directory has no entry {root}, or denies access to it.", failure);
        }
        catch (DirectoryOperationException failure) when (failure.Response is SearchResponse { ResultCode: ResultCode.SizeLimitExceeded })
        {
            throw new LdapFailureException($"More than {most} entries below {root} match {filter}. Correct the filter.", failure);
        }
    }
}
