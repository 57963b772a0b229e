using System.Globalization;
using System.Text;
using Cairn.Objects.Documents;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Revocation;
using Cairn.Security.Keys;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Documents;
using Cairn.UnitTests.Objects.Store;
using Cairn.UnitTests.Security.Sessions;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

/// <summary>Changes identities by short commands, such as "user bob files; group g; join bob g".</summary>
/// <remarks>
/// A principal is a user's name, "account" or "*". With "@g", it must also be in the group g. The commands "shared", "shared-deny" and
/// "closed" add a statement for a principal to the policy of an ordinary bucket, or of the tables' bucket.
/// </remarks>
internal sealed class IdentityScript
{
    public const string Secret = "the first secret";

    private static readonly Dictionary<string, string> Statements = new()
    {
        ["files"] = "'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::files/*'",
        ["deny-files"] = "'Effect':'Deny','Action':'s3:GetObject','Resource':'arn:aws:s3:::files/*'",
        ["secret"] = "'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::secret/*'",
        ["deny"] = "'Effect':'Deny','Action':'s3:GetObject','Resource':'arn:aws:s3:::secret/*'",
        ["in-g"] = $"'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::secret/*'{InGroup("g")}",
        ["tables"] = "'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::cairn-tables/*'",
        ["admin"] = "'Effect':'Allow','Action':'admin:*'",
        ["assume"] = "'Effect':'Allow','Action':'sts:AssumeRole','Resource':'*'",
        ["no-roles"] = "'Effect':'Deny','Action':'sts:AssumeRole','Resource':'*'",
    };

    private readonly List<PolicyDocument> _shared = [];
    private PolicyDocument? _closed;

    private IdentityScript(StoreFixture store)
    {
        Store = store;
        StoreKeyring keyring = new("first", null, store.Environment) { Iterations = 1 };
        Identities = new(store.Store.Documents, store.Environment, keyring, "root")
        {
            FindBucketPolicyAsync = (_, _) => Task.FromResult(_closed),
            ListBucketPolicies = (_, _) => _shared.ToAsyncEnumerable(),
        };
        Identities.Configure(settings => settings with { Providers = new Dictionary<string, string> { ["one"] = "first" } });
    }

    public StoreFixture Store { get; }

    public IdentityStore Identities { get; }

    /// <summary>Root runs the setup. Each of the statements above exists as a policy.</summary>
    public static void Run(string setup, Func<IdentityScript, Task> test) => StoreFixture.RunSeed(
        async store =>
        {
            IdentityScript script = new(store);
            await script.Identities.RenewStoreKeyAsync(default);
            Assert.Null(await TablesBucketMark.CloseAsync(store.Store.Documents, default));
            await script.DoAsync(string.Concat(Statements.Keys.Select(name => $"policy {name} {name};")) + setup);
            await test(script);
        },
        seed: 1);

    public static string GetPolicy(string name) => ToJson(Statements[name]);

    public async Task DoAsync(string commands) => Assert.Null(await TryAsync(Identities.Root!, commands));

    /// <summary>Makes all commands one change.</summary>
    public Task<IdentityProblem?> TryAsync(Signer author, string commands) => Identities.ChangeAsync(
        edit => commands.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(command => Apply(edit, command.Split(' ')))
            .FirstOrDefault(problem => problem is not null),
        author,
        default);

    public Task<Signer?> FindAsync(string accessKey, string? token = null, bool isRootAllowed = true) =>
        ChainNode.FindAsync(Identities, accessKey, token, isRootAllowed);

    private static string InGroup(string group) => $",'Condition':{{'ForAnyValue:StringEquals':{{'aws:groups':'{group}'}}}}";

    private static string ToJson(string statement) => $"{{'Version':'2012-10-17','Statement':[{{{statement}}}]}}".Replace('\'', '"');

    private static string ToJson(string effect, string principal, string rest)
    {
        string[] parts = principal.Split('@');
        string arn = parts[0] switch { "*" => "*", "account" => "arn:aws:iam:::root", var user => $"arn:aws:iam:::user/{user}" };
        return ToJson($"'Effect':'{effect}','Principal':{{'AWS':'{arn}'}},{rest}{(parts is [_, var group] ? InGroup(group) : "")}");
    }

    private static PolicyDocument Share(string effect, string principal, string bucket) => PolicyParser.ParseBucketPolicy(
        bucket,
        Encoding.UTF8.GetBytes(ToJson(effect, principal, $"'Action':'s3:GetObject','Resource':'arn:aws:s3:::{bucket}/*'")),
        out string? problem) ?? throw new FormatException(problem);

    private static DateTimeOffset? After(IdentityEdit edit, string minutes) =>
        minutes == "never" ? null : edit.Now.AddMinutes(int.Parse(minutes, CultureInfo.InvariantCulture));

    private static IdentityProblem? Do(Action action)
    {
        action();
        return null;
    }

    private IdentityProblem? Apply(IdentityEdit edit, string[] command) => command switch
    {
        ["user", var name, .. var policies] => UserChanges.Add(edit, name, policies, expires: null),
        ["attach", var name, .. var policies] => UserChanges.SetPolicies(edit, name, policies),
        ["on" or "off", var name] => UserChanges.Switch(edit, name, command[0] == "off"),
        ["expire", var name, var minutes] =>
            Do(() => edit.State.Users[name] = edit.State.Users[name] with { Expires = After(edit, minutes) }),
        ["drop", var name] => UserChanges.Remove(edit, name),
        ["revoke", var name] => SessionChanges.Revoke(edit, name),
        ["leak", var source] => new Leak(source, Since: null, CallerKey: "root").End(edit),
        ["leak", var source, var minutes] => new Leak(source, After(edit, minutes), CallerKey: "root").End(edit),
        ["group", var name, .. var policies] => GroupChanges.Add(edit, name, policies),
        ["group-attach", var name, .. var policies] => GroupChanges.SetPolicies(edit, name, policies),
        ["group-on" or "group-off", var name] => GroupChanges.Switch(edit, name, command[0] == "group-off"),
        ["group-drop", var name] => GroupChanges.Remove(edit, name),
        ["join", var user, var group] => GroupChanges.SetMembers(edit, group, [user], []),
        ["leave", var user, var group] => GroupChanges.SetMembers(edit, group, [], [user]),
        ["policy", var name, var text] => PolicyChanges.Put(edit, name, GetPolicy(text)),
        ["policy-drop", var name] => PolicyChanges.Remove(edit, name),
        ["role", var name, var trusted, .. var policies] => RoleChanges.Put(
            edit, name, new RoleRecord { Trust = ToJson("Allow", trusted, "'Action':'sts:AssumeRole'"), Policies = policies }),
        ["role-seconds", var name, var seconds] => RoleChanges.Put(
            edit, name, edit.State.Roles[name] with { MaxSessionSeconds = int.Parse(seconds, CultureInfo.InvariantCulture) }),
        ["role-drop", var name] => RoleChanges.Remove(edit, name),
        ["key", var name, var owner] => KeyChanges.Add(edit, name, Secret, new AccessKeyRecord { Owner = owner == "root" ? "" : owner }),
        ["key-on" or "key-off", var name] => KeyChanges.Update(edit, name, null, key => key with { IsDisabled = command[0] == "key-off" }),
        ["key-expire", var name, var minutes] => KeyChanges.Update(edit, name, null, key => key with { Expires = After(edit, minutes) }),
        ["key-policy", var name, var text] => KeyChanges.Update(edit, name, null, key => key with { Policy = GetPolicy(text) }),
        ["key-limit", var name] => KeyChanges.Update(edit, name, null, key => key with { MaxBucketBytes = 1 }),
        ["secret", var name, var secret] => KeyChanges.Update(edit, name, secret, key => key),
        ["shared" or "shared-deny", var principal] =>
            Do(() => _shared.Add(Share(command[0] == "shared" ? "Allow" : "Deny", principal, "secret"))),
        ["closed", var principal] => Do(() => _closed = Share("Allow", principal, AccessRequest.DefaultTablesBucket)),
        _ => throw new FormatException(string.Join(' ', command)),
    };
}
