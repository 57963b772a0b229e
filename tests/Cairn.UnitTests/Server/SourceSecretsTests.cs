using Cairn.Hosting;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.Tables.Topics;
using Cairn.TablesApi.Configuration;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class SourceSecretsTests
{
    private const string Owner = "shop";
    private const string Secret = "the password for Kafka";

    [Fact]
    public void A_store_without_users_keeps_secrets_through_a_new_password_and_a_restore() => StoreFixture.Run(
        async fixture =>
        {
            string box = await SealAndCheckAsync(new StoreSourceSecrets(Open("first")));
            byte[] backup =
                (await fixture.Store.Documents.ReadAsync("identities", default)).Document!.Content.ToArray();
            Assert.Null(await UnsealAsync("second"));
            await Open("second", "first").RenewStoreKeyAsync(default);
            await Open("second").RenewStoreKeyAsync(default);
            Assert.Equal(Secret, await UnsealAsync("second"));
            Assert.Null(await UnsealAsync("first"));

            byte[] restored = await IdentityRecovery.RewrapAsync(backup, CreateKeyring("third", "first"), default);
            await fixture.Store.Documents.UpdateAsync("identities", _ => restored, default);
            Assert.Equal(Secret, await UnsealAsync("third"));

            ValueTask<string?> UnsealAsync(string password) =>
                new StoreSourceSecrets(Open(password)).UnsealAsync(Owner, box, default);

            IdentityStore Open(string password, string? old = null) =>
                new(fixture.Store.Documents, fixture.Environment, CreateKeyring(password, old), "root");

            StoreKeyring CreateKeyring(string password, string? old) =>
                new(password, old, fixture.Environment) { Iterations = 1 };
        },
        seeds: 1);

    [Fact]
    public async Task The_key_of_a_separate_node_depends_on_a_secret_even_if_it_is_open()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        string box = await SealAndCheckAsync(OpenSeparate("first"));
        Assert.Equal(Secret, await OpenSeparate("first").UnsealAsync(Owner, box, token));
        Assert.Null(await OpenSeparate("second").UnsealAsync(Owner, box, token));

        const string TokenSecret = "a token secret of at least 32 characters";
        box = await SealAndCheckAsync(OpenSeparate("first", TokenSecret));
        Assert.Equal(Secret, await OpenSeparate("second", TokenSecret).UnsealAsync(Owner, box, token));
    }

    private static DerivedSourceSecrets OpenSeparate(string secretKey, string tokenSecret = "")
    {
        Dictionary<string, string> variables = new()
        {
            ["MINIODB_SERVER_AUTH_ENABLED"] = "false",
            ["CAIRN_TABLES_STORE"] = "store.test:9000",
            ["CAIRN_TABLES_STORE_ACCESS_KEY"] = "tables",
            ["CAIRN_TABLES_STORE_SECRET_KEY"] = secretKey,
            ["CAIRN_TABLES_TOKEN_SECRET"] = tokenSecret,
        };
        ServiceModel model = TableServiceSettings.Read(_ => null, variables, isOwnProcess: true, out var problems);
        Assert.Empty(problems);
        Assert.Equal(tokenSecret.Length == 0, model.IsOpen);
        return new(model, new SystemEntropy());
    }

    private static async Task<string> SealAndCheckAsync(ISourceSecrets secrets)
    {
        string box = (await secrets.SealAsync(Owner, Secret, default))!;
        Assert.Null(await secrets.UnsealAsync("another source", box, default));
        foreach (string damaged in new[] { "", " ", "=", "not Base64!", "AAAA", box[1..], box[4..], box + "\u00e9" })
        {
            Assert.Null(await secrets.UnsealAsync(Owner, damaged, default));
        }

        return box;
    }
}
