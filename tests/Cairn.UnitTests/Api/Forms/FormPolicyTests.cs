using System.Text;
using Cairn.Http.Errors;
using Cairn.S3.Forms;
using Xunit;

namespace Cairn.UnitTests.Api.Forms;

/// <summary>Method: policies as applications write them, malformed ones, and random changes to a good one.</summary>
public sealed class FormPolicyTests
{
    private const string Good = """
        {"expiration": "2030-12-01T12:00:00.000Z", "conditions": [
            {"acl": "private"}, {"bucket": "photos"}, ["starts-with", "$key", "user/eric/"], ["EQ", "$Content-Type", "image/png"],
            ["content-length-range", 10, "1048576"], ["content-length-range", 20, 2097152],
        ]}
        """;

    [Fact]
    public void Ranges_and_expiration_are_read()
    {
        FormPolicy policy = Parse(Good);
        Assert.Equal((20, 1048576), (policy.LeastSize, policy.MostSize));
        Assert.Equal(new DateTimeOffset(2030, 12, 1, 12, 0, 0, TimeSpan.Zero), policy.Expiration);
        Assert.Equal(policy.Expiration, Parse(Good.Replace(".000Z", "Z", StringComparison.Ordinal)).Expiration);
    }

    // AWS's reference lists it among the escapes, and JSON does not know it.
    [Fact]
    public void Dollar_sign_may_be_escaped() =>
        Assert.NotNull(Parse("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["eq","$key","a\$b\\"]]}"""));

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("""{"conditions":[]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z"}""")]
    [InlineData("""{"expiration":"tomorrow","conditions":[]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","expiration":"2099-12-01T12:00:00Z","conditions":[]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":{}}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[{}]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":["eq"]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["eq","$key"]]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["eq","key","k"]]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["ends-with","$key","k"]]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["eq","$key",{"a":"b"}]]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["content-length-range",-1,5]]}""")]
    [InlineData("""{"expiration":"2030-12-01T12:00:00Z","conditions":[["content-length-range",0,1.5]]}""")]
    public void Malformed_policy_is_refused(string json) =>
        Assert.Equal("InvalidPolicyDocument", Assert.Throws<S3Exception>(() => Parse(json)).Error.Code);

    [Fact]
    public void Damaged_policy_is_read_or_refused_and_nothing_else()
    {
        byte[] good = Encoding.UTF8.GetBytes(Good);
        var random = new Random(20);
        int read = 0;
        for (int round = 0; round < 5_000; round++)
        {
            byte[] damaged = [.. good];
            for (int change = random.Next(1, 4); change > 0; change--)
            {
                damaged[random.Next(damaged.Length)] = random.Next(2) == 0 ? (byte)random.Next(256) : good[random.Next(good.Length)];
            }

            try
            {
                FormPolicy.Parse(Convert.ToBase64String(damaged));
                read++;
            }
            catch (S3Exception exception)
            {
                Assert.Equal(400, exception.Error.Status);
            }
        }

        Assert.InRange(read, 100, 4_900);
    }

    private static FormPolicy Parse(string json) => FormPolicy.Parse(Convert.ToBase64String(Encoding.UTF8.GetBytes(json)));
}
