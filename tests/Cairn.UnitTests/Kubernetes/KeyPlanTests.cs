using Cairn.Client.Admin;
using Cairn.Operator.Connections;
using Cairn.Operator.Keys;
using Cairn.Operator.Resources;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class KeyPlanTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly KeyReport Old = Key("old") with { Expires = Start.AddHours(1) };
    private static readonly KeyReport Current = Key("current");
    private static readonly KeyReport[] Keys = [Key("never delivered"), Old, Current];

    [Theory]
    [InlineData(59, 0, true, false)]
    [InlineData(60, 0, false, false)]
    [InlineData(60, 1, false, true)]
    [InlineData(1439, 0, false, false)]
    [InlineData(1440, 0, false, true)]
    public void Age_and_revision_decide_about_rotation_and_overlap(int minutes, int revision, bool keepsOld, bool rotates) => Assert.Equal(
        new KeyPlan(Current, keepsOld ? Old : null, keepsOld ? Old.Expires : null, rotates),
        KeyPlan.Compute("1", Keys, new("current", Old.AccessKey), new("1d", "1h", revision), Start.AddMinutes(minutes)));

    [Theory]
    [InlineData("")]
    [InlineData("edited")]
    [InlineData("old")]
    public void A_secret_that_was_deleted_edited_or_rolled_back_ends_all_keys(string secretKey) => Assert.Equal(
        new KeyPlan(null, null, null, NeedsNewKey: true), KeyPlan.Compute("1", Keys, new(secretKey, Old.AccessKey), new(), Start));

    [Theory]
    [InlineData("", "1h", "every")]
    [InlineData("30", "1h", "every")]
    [InlineData("1h", "2h", "every")]
    [InlineData("1s", "0s", "every")]
    [InlineData(null, "-1h", "overlap")]
    [InlineData(null, "999999999d", "overlap")]
    public void An_invalid_duration_is_refused_with_its_field(string? every, string overlap, string field) => Assert.StartsWith(
        $"spec.rotation.{field}: ",
        Assert.Throws<ResourceException>(() => new RotationOptions(every, overlap).Parse()).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("current")]
    [InlineData("")]
    public void A_disabled_key_is_not_replaced(string secretKey)
    {
        KeyReport[] keys = [Current with { IsEnabled = false }];

        ResourceException refusal = Assert.Throws<ResourceException>(
            () => KeyPlan.Compute("1", keys, new(secretKey, ""), new("1d", "1h", 1), Start));

        Assert.Equal("KeyDisabled", refusal.Reason);
    }

    private static KeyReport Key(string secretKey) => new(IssuedKeys.ComputeId("1", secretKey), IssuedKeys.User, true, Start);
}
