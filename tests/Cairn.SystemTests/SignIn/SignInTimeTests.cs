using Cairn.Security.Ldap;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.SignIn;

/// <summary>How long a sign-in takes when it is refused, or when the directory or the provider hangs.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class SignInTimeTests
{
    [Fact]
    public async Task Every_refusal_of_the_directory_takes_about_a_second()
    {
        await using LdapSignInTests ldap = new();
        await ldap.InitializeAsync();
        Assert.InRange(await ldap.TryWrongPasswordsAsync(), TimeSpan.FromMilliseconds(990), TimeSpan.FromMilliseconds(1_900));
    }

    [Theory]
    [InlineData(LdapProtection.Tls)]
    [InlineData(LdapProtection.None)]
    public async Task Directory_that_hangs_holds_callers_for_ten_seconds(LdapProtection protection)
    {
        await using LdapSignInTests ldap = new();
        await ldap.InitializeAsync();
        Assert.InRange(await ldap.CallFrozenAsync(protection), TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(14));
    }

    [Fact]
    public async Task Provider_that_hangs_is_reported_within_fifteen_seconds()
    {
        await using OidcSignInTests oidc = new();
        await oidc.InitializeAsync();
        Assert.InRange(await oidc.SignInAndFreezeProviderAsync(), TimeSpan.Zero, TimeSpan.FromSeconds(15));
    }
}
