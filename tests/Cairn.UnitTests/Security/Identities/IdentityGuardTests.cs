using Cairn.Objects.Buckets;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

/// <summary>Changes that even root may not make, and limits that credentials cannot shed.</summary>
/// <remarks>See: IdentityScript for the commands.</remarks>
public sealed class IdentityGuardTests
{
    private const string Setup = "user bob files; key bobs bob; key other bob; role r bob secret; group g admin";

    private static readonly SessionRequest Job = new("job", TimeSpan.FromMinutes(20));

    [Theory]
    [InlineData("user ldap/eve", IdentityError.InvalidName)]
    [InlineData("user removed=bob", IdentityError.InvalidName)]
    [InlineData("user a,b", IdentityError.InvalidName)]
    [InlineData("user bøb", IdentityError.InvalidName)]
    [InlineData("group cn=a", IdentityError.InvalidName)]
    [InlineData("role a/b bob", IdentityError.InvalidName)]
    [InlineData("policy role/r files", IdentityError.InvalidName)]
    [InlineData("key a/b bob", IdentityError.InvalidName)]
    [InlineData("policy readonly admin", IdentityError.BuiltInPolicy)]
    [InlineData("policy-drop files", IdentityError.PolicyInUse)]
    [InlineData("policy-drop secret", IdentityError.PolicyInUse)]
    [InlineData("policy-drop admin", IdentityError.PolicyInUse)]
    [InlineData("user eve later", IdentityError.NoSuchPolicy)]
    [InlineData("attach bob later", IdentityError.NoSuchPolicy)]
    [InlineData("group h later", IdentityError.NoSuchPolicy)]
    [InlineData("group-attach g later", IdentityError.NoSuchPolicy)]
    [InlineData("role s bob later", IdentityError.NoSuchPolicy)]
    [InlineData("join eve g", IdentityError.NoSuchUser)]
    [InlineData("key eves eve", IdentityError.NoSuchUser)]
    [InlineData("revoke eve", IdentityError.NoSuchUser)]
    [InlineData("key bobs root", IdentityError.AccessKeyExists)]
    [InlineData("key root bob", IdentityError.AccessKeyExists)]
    [InlineData("secret bobs 1234567", IdentityError.InvalidSecretKey)]
    [InlineData("secret bobs pass-wørd", IdentityError.InvalidSecretKey)]
    [InlineData("key-expire bobs -1", IdentityError.InvalidExpiry)]
    public void A_change_that_could_give_access_by_accident_is_refused(string change, IdentityError expected) =>
        Run(async script => Assert.Equal(expected, (await script.TryAsync(script.Identities.Root!, change))?.Error));

    [Theory]
    [InlineData("user r")]
    [InlineData("role bob bob")]
    public void A_user_and_a_role_cannot_share_a_name(string change) =>
        Run(async script => Assert.NotNull(await script.TryAsync(script.Identities.Root!, change)));

    [Fact]
    public void A_successor_of_a_user_inherits_no_group_and_no_role() => Run(async script =>
    {
        await script.DoAsync("join bob g");
        Assert.NotNull((await AssumeAsync(script, "bobs", Job)).Keys);
        await script.DoAsync("drop bob; role r bob secret; user bob; key bobs bob");
        Assert.Null((await AssumeAsync(script, "bobs", Job)).Keys);
        Assert.Empty((await script.FindAsync("bobs"))!.Identity.Groups);
    });

    [Fact]
    public void A_key_from_a_session_cannot_outlive_it() => Run(async script =>
    {
        SessionKeys session = (await IssueAsync(script, "bobs", Job)).Keys!;
        Signer author = (await FindAsync(script, session))!;
        Assert.Null(await script.TryAsync(author, "key derived bob; key-expire derived 600"));
        Assert.Equal(IdentityError.InvalidExpiry, (await script.TryAsync(author, "key-expire derived never"))?.Error);
        Assert.Equal(IdentityError.InvalidExpiry, (await script.TryAsync(author, "key-expire derived 30"))?.Error);
        Assert.Equal(session.Expires, (await script.Identities.ReadAsync(default)).Directory!.State.AccessKeys["derived"].Expires);
        Assert.Null(await script.TryAsync(author, "key-expire derived 10"));
    });

    [Theory]
    [InlineData("key third bob", false)]
    [InlineData("secret other another-secret", false)]
    [InlineData("secret bobs another-secret", true)]
    [InlineData("key-off other", true)]
    public void A_key_with_limits_obtains_no_other_key(string change, bool isAllowed) => Run(async script =>
    {
        await script.DoAsync("key-limit bobs");
        Assert.Equal(isAllowed, await script.TryAsync((await script.FindAsync("bobs"))!, change) is null);
    });

    [Fact]
    public void A_session_policy_never_replaces_the_policy_of_its_key() => Run(async script =>
    {
        SessionRequest limited = Job with { Policy = IdentityScript.GetPolicy("files") };
        SessionKeys before = (await IssueAsync(script, "bobs", limited)).Keys!;
        await script.DoAsync("key-policy bobs secret");
        Assert.Null(await FindAsync(script, before));
        Assert.Equal(IdentityError.InvalidPolicy, (await IssueAsync(script, "bobs", limited)).Problem?.Error);
    });

    [Theory]
    [InlineData("role r eve secret")]
    [InlineData("role-drop r")]
    public void The_session_of_a_role_does_not_return_with_the_trust(string change) => Run(async script =>
    {
        SessionKeys session = (await AssumeAsync(script, "bobs", Job)).Keys!;
        await script.DoAsync(change);
        await script.DoAsync("role r bob secret");
        Assert.Null(await FindAsync(script, session));
    });

    [Fact]
    public void The_session_of_a_role_is_no_longer_than_the_role_allows() => Run(async script =>
    {
        await script.DoAsync("role-seconds r 3600");
        await script.DoAsync("role r bob secret");
        Assert.Null((await AssumeAsync(script, "bobs", Job with { Duration = TimeSpan.FromHours(2) })).Keys);
        Assert.NotNull((await AssumeAsync(script, "bobs", Job with { Duration = TimeSpan.FromHours(1) })).Keys);
    });

    [Fact]
    public void Vended_credentials_end_with_their_caller_and_keep_its_denials() => Run(async script =>
    {
        SessionKeys session = (await IssueAsync(script, "bobs", Job with { Policy = IdentityScript.GetPolicy("deny-files") })).Keys!;
        SessionKeys vended = (await script.Identities.Sessions.VendAsync(
            await FindAsync(script, session), "", IdentityScript.GetPolicy("files"), new TableGrant("default/t", []), default)).Keys!;

        Assert.Equal(session.Expires, vended.Expires);
        Signer signer = (await FindAsync(script, vended))!;
        Assert.Contains(signer.Policies!.Identity.SelectMany(policy => policy.Statements), one => one.Effect == PolicyEffect.Deny);
        Assert.NotNull(signer.Policies.VendedFor);
    });

    [Fact]
    public void Disabling_root_ends_its_keys_and_the_roles_that_it_has_assumed() => Run(async script =>
    {
        await script.DoAsync("key roots root; role r account secret");
        Credential role = (await AssumeAsync(script, "roots", Job)).Keys!.Credential;
        Assert.Null(await script.FindAsync("roots", isRootAllowed: false));
        Assert.Null(await script.FindAsync(role.AccessKey, role.SessionToken, isRootAllowed: false));
        Assert.NotNull(await script.FindAsync("bobs", isRootAllowed: false));
    });

    [Fact]
    public void Revoking_a_key_of_root_ends_its_sessions() => Run(async script =>
    {
        await script.DoAsync("key roots root");
        SessionKeys session = (await IssueAsync(script, "roots", Job)).Keys!;
        await script.DoAsync("revoke roots");
        Assert.Null(await FindAsync(script, session));
    });

    [Theory]
    [InlineData("leak bob; on bob", "eves roots")]
    [InlineData("leak role/r", "bobs other eves roots")]
    [InlineData("leak " + SourceNames.Root, "bobs other eves")]
    [InlineData("leak " + SourceNames.Root + " -5", "bobs other")]
    public void A_leak_ends_the_keys_of_its_source_for_good(string change, string working) => Run(async script =>
    {
        script.Store.SkipTime(TimeSpan.FromMinutes(10));
        await script.DoAsync("user eve; key eves eve; key roots root");
        SessionKeys role = (await AssumeAsync(script, "bobs", Job)).Keys!;
        SessionKeys root = (await IssueAsync(script, "root", Job)).Keys!;
        await script.DoAsync(change);

        string[] keys = ["bobs", "other", "eves", "roots"];
        Assert.Equal(working.Split(' '), await keys.ToAsyncEnumerable().Where(WorksAsync).ToListAsync());
        Assert.Null(await FindAsync(script, change.Contains(SourceNames.Root, StringComparison.Ordinal) ? root : role));

        async ValueTask<bool> WorksAsync(string key, CancellationToken cancellationToken) => await script.FindAsync(key) is not null;
    });

    [Theory]
    [InlineData("2-users/bob", "off bob")]
    [InlineData("4-keys/bobs", "key-off bobs")]
    public void A_namesake_that_is_disabled_at_another_site_is_disabled_here(string item, string change) => Run(async script =>
    {
        IdentityItems items = new(script.Store.Store, script.Identities);
        (string name, SharedItem enabled) = await FindItemAsync(items, item);
        await script.DoAsync(change);
        SharedItem disabled = (await FindItemAsync(items, item)).Value;
        await script.DoAsync("on bob; key-on bobs");

        SharedIdentities shared = new(items, script.Identities);
        await shared.DisableLikeAsync(name, enabled.Content, enabled.Content, default);
        Assert.NotNull(await script.FindAsync("bobs"));
        await shared.DisableLikeAsync(name, enabled.Content, disabled.Content, default);
        Assert.Null(await script.FindAsync("bobs"));
    });

    [Theory]
    [InlineData("3-groups/g")]
    [InlineData("5-roles/r")]
    public void What_a_user_was_given_does_not_reach_a_namesake_at_another_site(string item) => Run(async script =>
    {
        await script.DoAsync("join bob g");
        IdentityItems items = new(script.Store.Store, script.Identities);
        (string name, SharedItem given) = await FindItemAsync(items, item);
        string user = (await FindItemAsync(items, "2-users/bob")).Key;
        SharedIdentities shared = new(items, script.Identities);

        Assert.Contains(user, shared.GetReferences(name, shared.OmitUsers(name, given.Content, new HashSet<string>())));
        Assert.DoesNotContain(user, shared.GetReferences(name, shared.OmitUsers(name, given.Content, new HashSet<string> { user })));
    });

    [Fact]
    public void Only_the_secret_of_a_known_key_is_accepted() => Run(async script =>
    {
        Signer? signer = await script.FindAsync("bobs");
        Assert.True(CredentialDirectory.IsSecretOf(signer, IdentityScript.Secret));
        Assert.False(CredentialDirectory.IsSecretOf(signer, "another secret"));
        Assert.False(CredentialDirectory.IsSecretOf(null, CredentialDirectory.Nobody.SecretKey));
    });

    private static void Run(Func<IdentityScript, Task> test) => IdentityScript.Run(Setup, test);

    private static async Task<KeyValuePair<string, SharedItem>> FindItemAsync(IdentityItems items, string suffix) =>
        (await items.ReadAsync(default)).Single(item => item.Key.EndsWith(suffix, StringComparison.Ordinal));

    private static Task<Signer?> FindAsync(IdentityScript script, SessionKeys keys) =>
        script.FindAsync(keys.Credential.AccessKey, keys.Credential.SessionToken);

    private static async Task<(SessionKeys? Keys, IdentityProblem? Problem)> IssueAsync(
        IdentityScript script, string key, SessionRequest request) =>
        await script.Identities.Sessions.IssueAsync((await script.FindAsync(key))!, request, default);

    private static async Task<(SessionKeys? Keys, IdentityProblem? Problem)> AssumeAsync(
        IdentityScript script, string key, SessionRequest request)
    {
        string id = (await script.Identities.ReadAsync(default)).Directory!.State.Roles["r"].Id;
        return await IssueAsync(script, key, request with { Role = new AssumedRole("r", id) });
    }
}
