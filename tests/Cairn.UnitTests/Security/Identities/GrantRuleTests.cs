using Cairn.Security.Identities;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

/// <summary>Each way to give somebody a permission is refused to an author who lacks that permission.</summary>
/// <remarks>See: IdentityScript for the commands.</remarks>
public sealed class GrantRuleTests
{
    /// <summary>May use only the bucket "files".</summary>
    private const string Clerk = "files";

    /// <summary>May use all ordinary buckets, but neither the tables' bucket nor the admin API.</summary>
    private const string Deputy = "readwrite assume";

    [Theory]
    [InlineData("user bob", "attach bob files", true)]
    [InlineData("user bob", "attach bob secret", false)]
    [InlineData("user bob secret", "attach bob secret files", true)]
    [InlineData("user bob deny", "attach bob", false)]
    [InlineData("user bob deny-files", "attach bob", true)]
    [InlineData("user bob secret", "off bob", true)]
    [InlineData("user bob secret; off bob", "on bob", false)]
    [InlineData("user bob files; off bob", "on bob", true)]
    [InlineData("user bob secret; off bob", "user eve", true)]
    [InlineData("user bob secret; expire bob 60", "expire bob 90", false)]
    [InlineData("user bob secret; expire bob 60", "expire bob never", false)]
    [InlineData("user bob secret; expire bob 60", "expire bob 30", true)]
    public void A_user_gains_only_what_the_author_has(string setup, string change, bool isAllowed) =>
        Check(Clerk, setup, change, isAllowed);

    [Theory]
    [InlineData("user bob; group g secret", "join bob g", false)]
    [InlineData("user bob; group g secret; group-off g", "join bob g", false)]
    [InlineData("user bob; group g secret; join bob g; group-off g", "attach bob secret", false)]
    [InlineData("user bob; group g deny; join bob g", "leave bob g", false)]
    [InlineData("user bob", "group g secret", false)]
    [InlineData("group g", "group-attach g files", true)]
    [InlineData("group g; group-off g", "group-attach g secret", false)]
    [InlineData("group g secret; group-off g", "group-on g", false)]
    [InlineData("group g secret", "group-drop g", true)]
    [InlineData("group g deny", "group-off g", false)]
    [InlineData("group g deny; group-off g", "group-drop g", false)]
    public void A_group_counts_even_if_it_is_empty_or_disabled(string setup, string change, bool isAllowed) =>
        Check(Clerk, setup, change, isAllowed);

    [Theory]
    [InlineData("policy p secret", "policy p files", false)]
    [InlineData("policy p secret", "policy-drop p", false)]
    [InlineData("policy p files", "policy p secret", false)]
    [InlineData("policy p files", "policy-drop p", true)]
    [InlineData("policy p files", "policy q secret", false)]
    [InlineData("policy p files", "policy q files", true)]
    public void A_policy_counts_even_if_it_is_attached_to_nobody(string setup, string change, bool isAllowed) =>
        Check(Clerk, setup, change, isAllowed);

    [Theory]
    [InlineData("shared bob", "user bob", false)]
    [InlineData("shared bob", "user eve", true)]
    [InlineData("shared account", "user bob", true)]
    [InlineData("shared *", "user bob", true)]
    [InlineData("user bob; group g; shared *@g", "join bob g", false)]
    [InlineData("user bob; group h; shared *@g", "join bob h", true)]
    [InlineData("user bob; group g; join bob g; shared-deny account@g", "leave bob g", false)]
    [InlineData("user bob; group g; shared-deny account@g", "join bob g", true)]
    [InlineData("user bob in-g; group g", "join bob g", false)]
    [InlineData("user bob; group h in-g; join bob h; group-off h; group g", "join bob g", false)]
    [InlineData("user bob files", "key bobs bob", false)]
    [InlineData("user bob", "role r bob files", false)]
    [InlineData("role r bob files", "role-drop r", false)]
    public void A_name_or_a_membership_alone_can_grant_something(string setup, string change, bool isAllowed) =>
        Check(Clerk, setup, change, isAllowed);

    [Theory]
    [InlineData("user bob files", "key bobs bob", true)]
    [InlineData("user bob", "key roots root", false)]
    [InlineData("user bob admin", "key bobs bob", false)]
    [InlineData("user bob admin; key bobs bob", "secret bobs another-secret", false)]
    [InlineData("user bob admin; key bobs bob", "key-off bobs", true)]
    [InlineData("user bob admin; key bobs bob; key-off bobs", "key-on bobs", false)]
    [InlineData("user bob admin; key bobs bob; key-off bobs", "key-limit bobs", true)]
    [InlineData("user bob admin; key bobs bob; key-expire bobs 60", "key-expire bobs 90", false)]
    [InlineData("user bob; group g admin; join bob g; group-off g", "key bobs bob", false)]
    [InlineData("user bob; role r bob admin", "key bobs bob", false)]
    [InlineData("user bob; role r account admin", "key bobs bob", true)]
    [InlineData("user bob assume; role r account admin", "key bobs bob", false)]
    [InlineData("user bob; role r bob admin; drop bob; user bob", "key bobs bob", false)]
    public void A_key_gives_all_that_its_owner_can_get(string setup, string change, bool isAllowed) =>
        Check(Deputy, setup, change, isAllowed);

    [Theory]
    [InlineData("user bob", "role r bob files", true)]
    [InlineData("user bob", "role r bob admin", false)]
    [InlineData("role r bob files", "role r bob files admin", false)]
    [InlineData("role r bob files", "role-drop r", true)]
    [InlineData("role r bob admin", "role r eve admin", false)]
    [InlineData("role r bob admin", "role r bob", false)]
    [InlineData("role r bob admin", "role-drop r", false)]
    [InlineData("role r bob admin; role-seconds r 3600", "role-seconds r 7200", false)]
    [InlineData("role r bob admin; role-seconds r 7200", "role-seconds r 3600", true)]
    [InlineData("user bob; role r bob admin", "drop bob", true)]
    [InlineData("user bob; role r bob admin; off bob", "on bob", false)]
    [InlineData("user bob; role r account admin", "attach bob assume", false)]
    [InlineData("user bob; role r eve admin", "attach bob assume", true)]
    [InlineData("user bob assume no-roles; role r account admin", "attach bob assume", false)]
    [InlineData("user bob; group g assume; group-off g; role r account admin", "join bob g", false)]
    [InlineData("user bob; group g assume; join bob g; group-off g; role r account admin", "group-on g", false)]
    [InlineData("user bob; group g; role r bob@g admin", "join bob g", false)]
    [InlineData("user bob; group g; role r bob admin", "join bob g", true)]
    public void A_role_is_changed_or_opened_only_by_somebody_who_has_its_permissions(string setup, string change, bool isAllowed) =>
        Check(Deputy, setup, change, isAllowed);

    [Theory]
    [InlineData("user bob", "attach bob tables", false)]
    [InlineData("user bob tables", "attach bob tables files", true)]
    [InlineData("user bob deny", "attach bob", true)]
    [InlineData("user bob deny tables", "attach bob tables", false)]
    [InlineData("user bob deny; closed bob", "attach bob", false)]
    [InlineData("user bob; off bob; closed bob", "on bob", false)]
    [InlineData("user bob; closed bob", "attach bob files", true)]
    [InlineData("user bob; closed bob", "key bobs bob", false)]
    [InlineData("user bob; closed *", "key bobs bob", false)]
    [InlineData("user bob; closed eve", "key bobs bob", true)]
    [InlineData("group g deny; closed eve", "group-drop g", false)]
    [InlineData("closed bob", "user bob", false)]
    [InlineData("closed r", "role r bob", false)]
    public void The_bucket_of_the_tables_is_granted_only_by_somebody_who_has_it(string setup, string change, bool isAllowed) =>
        Check(Deputy, setup, change, isAllowed);

    private static void Check(string policies, string setup, string change, bool isAllowed) => IdentityScript.Run(
        $"user author {policies}; key author author; {setup}",
        async script =>
        {
            IdentityProblem? problem = await script.TryAsync((await script.FindAsync("author"))!, change);
            Assert.True(isAllowed ? problem is null : problem?.Error == IdentityError.ExceedsOwnRights, $"{problem}");
        });
}
