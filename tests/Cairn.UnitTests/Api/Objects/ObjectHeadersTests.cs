using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Api.Objects;

/// <summary>Method: descriptions as old versions may have stored them, written to an answer that goes nowhere.</summary>
public sealed class ObjectHeadersTests
{
    // One such name would make the whole object unreadable.
    [Fact]
    public void Stored_names_that_no_header_can_have_are_counted_instead_of_sent()
    {
        HttpResponse response = new DefaultHttpContext().Response;
        ObjectHeaders.Write(response, Describe("x-amz-meta-a/b", "x-amz-meta-c", "x-amz-meta-(d)", "content-language"));
        Assert.Equal("2", response.Headers["x-amz-missing-meta"]);
        Assert.Equal("1", response.Headers["x-amz-meta-c"]);
        Assert.Equal("1", response.Headers.ContentLanguage);
        Assert.DoesNotContain(response.Headers, header => header.Key.AsSpan().ContainsAny("/("));
    }

    [Fact]
    public void Nothing_is_missing_where_all_names_are_good()
    {
        HttpResponse response = new DefaultHttpContext().Response;
        ObjectHeaders.Write(response, Describe("x-amz-meta-a", "x-amz-meta-b!#$%&'*+-.^_`|~"));
        Assert.False(response.Headers.ContainsKey("x-amz-missing-meta"));
        Assert.Equal("1", response.Headers["x-amz-meta-b!#$%&'*+-.^_`|~"]);
    }

    private static ObjectDescription Describe(params string[] names) => new()
    {
        Key = "k",
        Version = default(VersionId),
        LastModified = DateTimeOffset.UnixEpoch,
        Metadata = [.. names.Select(name => KeyValuePair.Create(name, "1"))],
    };
}
