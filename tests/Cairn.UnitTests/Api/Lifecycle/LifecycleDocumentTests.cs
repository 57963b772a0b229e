using System.Text;
using Cairn.Http.Errors;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.UnitTests.Api.Lifecycle;

/// <summary>What is taken comes back as it was sent; the rest is refused with the error that AWS gives.</summary>
public sealed class LifecycleDocumentTests
{
    private const string Expiry = "<Expiration><Days>1</Days></Expiration>";
    private const string Infrequent = "<StorageClass>STANDARD_IA</StorageClass>";
    private const string Tag = "<Tag><Key>k</Key><Value/></Tag>";
    private const string Uploads =
        "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>";

    [Theory]
    [InlineData("<ID>a</ID><Prefix>logs/</Prefix><Status>Enabled</Status>" + Expiry)]
    [InlineData("<ID>a</ID><Status>Disabled</Status><Filter><Prefix> logs </Prefix></Filter>" + Expiry)]
    [InlineData("<ID>a</ID><Filter></Filter><Status>Enabled</Status><Expiration><Date>2026-01-01T00:00:00.000Z</Date></Expiration>")]
    [InlineData("<ID>a</ID><Filter><Tag><Key>k</Key><Value></Value></Tag></Filter><Status>Enabled</Status>" + Expiry)]
    [InlineData("<ID>a</ID><Filter><And><Prefix>p</Prefix><Tag><Key>k</Key><Value>v</Value></Tag><Tag><Key>l</Key><Value>v</Value></Tag>"
        + "<ObjectSizeGreaterThan>1</ObjectSizeGreaterThan><ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter>"
        + "<Status>Enabled</Status>" + Expiry)]
    [InlineData("<ID>a</ID><Filter></Filter><Status>Enabled</Status><NoncurrentVersionExpiration><NoncurrentDays>3</NoncurrentDays>"
        + "<NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>")]
    [InlineData("<ID>a</ID><Filter></Filter><Status>Enabled</Status><Expiration>"
        + "<ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
        + "<AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>")]
    public void Rules_come_back_as_they_were_sent(string rule) =>
        Assert.Contains($"<Rule>{rule}</Rule>", Parse($"<Rule>{rule}</Rule>"), StringComparison.Ordinal);

    [Fact]
    public void Rules_without_an_id_always_get_the_same_one()
    {
        string rule = $"<Rule><Status>Enabled</Status><Prefix></Prefix>{Expiry}</Rule>";
        string named = Parse($"{rule}<Rule><ID>rule-1</ID><Status>Enabled</Status><Prefix></Prefix>{Expiry}</Rule>{rule}");
        Assert.Contains("<ID>rule-2</ID>", named, StringComparison.Ordinal);
        Assert.Contains("<ID>rule-3</ID>", named, StringComparison.Ordinal);
        int end = named.IndexOf("</LifecycleConfiguration>", StringComparison.Ordinal);
        Assert.Equal(named, Parse(named[named.IndexOf("<Rule>", StringComparison.Ordinal)..end]));
    }

    [Theory]
    [InlineData("MalformedXML", "<Prefix/>")]
    [InlineData("MalformedXML", "<Prefix/><Filter/>" + Expiry)]
    [InlineData("MalformedXML", "<Filter><Prefix/><ObjectSizeLessThan>1</ObjectSizeLessThan></Filter>" + Expiry)]
    [InlineData("MalformedXML", "<Filter><And><Prefix/></And></Filter>" + Expiry)]
    [InlineData("MalformedXML", "<Expiration/>")]
    [InlineData("MalformedXML", "<Expiration><Days>x</Days></Expiration>")]
    [InlineData("MalformedXML", "<Expiration><Days>1</Days><Date>2026-01-01T00:00:00Z</Date></Expiration>")]
    [InlineData("MalformedXML", "<Expiration><Date>20260101</Date></Expiration>")]
    [InlineData("MalformedXML", "<Unknown/>" + Expiry)]
    [InlineData("InvalidArgument", "<Expiration><Days>0</Days></Expiration>")]
    [InlineData("InvalidArgument", "<Expiration><Days>-1</Days></Expiration>")]
    [InlineData("InvalidArgument", "<Expiration><Date>2026-01-01T01:00:00Z</Date></Expiration>")]
    [InlineData("InvalidArgument", "<Expiration><Date>2026-01-01T00:00:00+01:00</Date></Expiration>")]
    [InlineData("InvalidArgument", "<Filter><And><ObjectSizeGreaterThan>9</ObjectSizeGreaterThan>"
        + "<ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter>" + Expiry)]
    [InlineData("InvalidRequest", "<Filter>" + Tag + "</Filter>" + Uploads)]
    [InlineData("InvalidRequest", "<Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>" + Uploads)]
    [InlineData("InvalidRequest", "<Filter>" + Tag + "</Filter>"
        + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>")]
    [InlineData("InvalidRequest", "<Expiration><Days>1</Days><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>")]
    [InlineData("NotImplemented", "<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>")]
    [InlineData("NotImplemented", "<Expiration><Days>1</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions></Expiration>")]
    public void What_S3_refuses_is_refused_with_its_error(string code, string rule) =>
        Assert.Equal(code, FindError($"<Rule><Status>Enabled</Status>{rule}</Rule>"));

    [Theory]
    [InlineData("MalformedXML", "<Days>1</Days>")]
    [InlineData("MalformedXML", "<Days>1</Days><StorageClass>STANDARD</StorageClass>")]
    [InlineData("MalformedXML", Infrequent)]
    [InlineData("MalformedXML", "<Days>1</Days><Date>2026-01-01</Date>" + Infrequent)]
    [InlineData("InvalidArgument", "<Days>-1</Days>" + Infrequent)]
    [InlineData("InvalidRequest", Infrequent + "<Days>1</Days></Transition><Transition><Days>2</Days>" + Infrequent)]
    [InlineData("InvalidStorageClass", "<Days>1</Days><StorageClass>GLACIER</StorageClass>")]
    public void An_invalid_transition_is_refused(string code, string transition)
    {
        string rule = $"<Rule><Status>Enabled</Status><Transition>{transition}</Transition></Rule>";
        Assert.Equal(code, Assert.Throws<S3Exception>(() => Parse(rule, AwsLabels.Instant)).Error.Code);
    }

    [Fact]
    public void A_document_needs_rules_with_a_status_and_an_id_of_their_own()
    {
        string rule = $"<Rule><ID>a</ID><Status>Enabled</Status>{Expiry}</Rule>";
        Assert.Equal("MalformedXML", FindError(""));
        Assert.Equal("MalformedXML", FindError($"<Rule>{Expiry}</Rule>"));
        Assert.Equal("MalformedXML", FindError($"<Rule><Status>enabled</Status>{Expiry}</Rule>"));
        Assert.Equal("InvalidArgument", FindError(rule + rule));
        Assert.Equal("InvalidArgument", FindError(rule.Replace("<ID>a", $"<ID>{new string('x', 256)}", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_thousand_rules_are_taken_and_one_more_is_not()
    {
        Assert.NotEmpty(Parse(Rules(1000)));
        Assert.Equal("MalformedXML", FindError(Rules(1001)));

        static string Rules(int count) => string.Concat(Enumerable.Range(0, count).Select(
            number => $"<Rule><ID>{number}</ID><Status>Enabled</Status><Prefix>{number}/</Prefix>{Expiry}</Rule>"));
    }

    private static string FindError(string rules) => Assert.Throws<S3Exception>(() => Parse(rules)).Error.Code;

    private static string Parse(string rules, AwsLabels labels = AwsLabels.Off) => LifecycleDocument.Parse(
        Encoding.UTF8.GetBytes($"<LifecycleConfiguration>{rules}</LifecycleConfiguration>"), labels);
}
