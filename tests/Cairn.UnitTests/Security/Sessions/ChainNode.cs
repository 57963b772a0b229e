using Cairn.Objects.Documents;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Keys;
using Cairn.Security.Policies;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Sessions;

/// <summary>A node that derives credentials, also in the form of release 0.3.0, and can restart.</summary>
internal sealed class ChainNode(StoreFixture store)
{
    public const string Secret = "the first secret";

    private static readonly SessionRequest Job = new("job");

    public IdentityStore Identities { get; private set; } = null!;

    public StoreFixture Store => store;

    public static string Allow(string action, string path = "*") =>
        $$"""{"Statement":[{"Effect":"Allow","Action":"{{action}}","Resource":"arn:aws:s3:::{{path}}"}]}""";

    public static IdentityProblem? AddUser(IdentityEdit edit, string name) =>
        UserChanges.Add(edit, name, ["readwrite"], expires: null)
        ?? KeyChanges.Add(edit, name, Secret, new AccessKeyRecord { Owner = name });

    public async Task StartAsync(
        string password = "first", string? old = null, Func<SignInSettings, SignInSettings>? change = null)
    {
        StoreKeyring keyring = new(password, old, store.Environment) { Iterations = 1 };
        Identities = new IdentityStore(store.Store.Documents, store.Environment, keyring, "root");
        Dictionary<string, string> one = new() { ["one"] = "first" };
        Identities.Configure(settings => settings with { Providers = one, ApiKeys = one });
        Identities.Configure(change ?? (settings => settings));
        await Identities.RenewStoreKeyAsync(default);
    }

    public async Task ChangeAsync(Func<IdentityEdit, IdentityProblem?> change) =>
        Assert.Null(await Identities.ChangeAsync(change, Identities.Root!, default));

    public async Task<IdentityDirectory> ReadAsync() => (await Identities.ReadAsync(default)).Directory!;

    /// <summary>Authenticates a new request.</summary>
    public static async Task<Signer?> FindAsync(IdentityStore identities, string accessKey, string? token, bool isRootAllowed)
    {
        CredentialDirectory credentials = new(identities.Root!.Credential, identities) { IsRootAllowed = isRootAllowed };
        IdentityDirectory directory = (await identities.ReadAsync(default)).Directory!;
        _ = token is null
            ? credentials.Find(accessKey, directory, out Signer? signer)
            : credentials.FindSession(accessKey, token, directory, out signer);
        return signer;
    }

    public Task<Signer?> FindAsync(string accessKey, string? token = null) => FindAsync(Identities, accessKey, token, isRootAllowed: true);

    public Task<Signer?> FindAsync(Credential keys) => FindAsync(keys.AccessKey, keys.SessionToken);

    public async Task<Credential> IssueAsync(string key, SessionRequest? request = null) =>
        (await Identities.Sessions.IssueAsync((await FindAsync(key))!, request ?? Job, default)).Keys!.Credential;

    public async Task<Credential> AddKeyAsync(Credential creator, bool isLink)
    {
        Signer author = (await FindAsync(creator))!;
        string name = $"derived-{Identities.Now.UtcTicks}";
        AccessKeyRecord key = new() { Owner = author.Identity.Name == "root" ? "" : author.Identity.Name };
        key = isLink ? key with { MadeWith = creator.AccessKey, Policy = Allow("s3:GetObject", "files/a") } : key;
        Assert.Null(await Identities.ChangeAsync(Add, author, default));
        return new Credential(name, Secret);

        IdentityProblem? Add(IdentityEdit edit)
        {
            edit.IsNewLink = isLink;
            return KeyChanges.Add(edit, name, Secret, key);
        }
    }

    /// <summary>Derives every kind of credential that a key, the provider or the API key can have.</summary>
    public async Task<Credential[]> DeriveAsync(string source)
    {
        if (source == "api key")
        {
            return [await VendAsync(caller: null)];
        }

        if (source == "provider")
        {
            FederatedUser user = new("one", "carol") { Policies = ["readonly"] };
            Credential external = (await Identities.Sessions.IssueAsync(user, Job, default)).Keys!.Credential;
            return [external, await VendAsync(await FindAsync(external))];
        }

        Credential session = await IssueAsync(source);
        Credential cookie = await IssueAsync(source, Job with { IsOfConsole = true });
        Credential key = await AddKeyAsync(session, isLink: false);
        return
        [
            session, cookie, key, await IssueAsync(key.AccessKey), await VendAsync(await FindAsync(session)),
            await AddKeyAsync(new Credential(source, Secret), isLink: true), await AddKeyAsync(cookie, isLink: true),
        ];
    }

    /// <summary>Returns the same token without the field that release 0.3.0 does not write.</summary>
    public async Task<Credential> ToReleasedAsync(Credential keys)
    {
        if (keys.SessionToken is null)
        {
            return keys;
        }

        SecretKey key = (await ReadAsync()).SessionKey!;
        SessionRecord record = SessionCodec.TryOpen(key, keys.AccessKey, keys.SessionToken)! with { Sources = null };
        return keys with { SessionToken = SessionCodec.Seal(key, keys.AccessKey, record, store.Environment.Entropy) };
    }

    /// <summary>Drops the fields that release 0.3.0 drops when it changes the identities.</summary>
    public async Task RewriteAsReleasedAsync()
    {
        Assert.True((await store.Store.Documents.UpdateAsync("identities", Rewrite, default)).IsOk);

        static byte[] Rewrite(Document? document)
        {
            IdentityState state = IdentityCodec.Decode(document!.Content);
            (state.Generations, state.Settings, state.FormerRoles) = ([], [], []);
            foreach ((string name, UserRecord user) in state.Users.ToArray())
            {
                state.Users[name] = user with { Generation = 0 };
            }

            foreach ((string name, AccessKeyRecord key) in state.AccessKeys.ToArray())
            {
                state.AccessKeys[name] = key with { Generation = 0, Origin = null, CreatedBy = null };
            }

            return IdentityCodec.Encode(state, out _);
        }
    }

    public async Task ExpectAsync(bool works, params Credential[] credentials)
    {
        foreach ((int index, Credential credential) in credentials.Index())
        {
            Assert.Equal((index, works), (index, await FindAsync(credential) is not null));
        }
    }

    private async Task<Credential> VendAsync(Signer? caller) => (await Identities.Sessions.VendAsync(
        caller, "one", Allow("s3:GetObject"), new TableGrant("default/t", []), default)).Keys!.Credential;
}
