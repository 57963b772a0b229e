using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Primitives.Resources;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Api.Errors;

/// <summary>Method: one error of the store, and requests for which it means different things.</summary>
public sealed class RequestErrorsTests
{
    // SDKs repeat codes from 500 on unseen: a conditional write would meet itself and answer 412 for its own success.
    [Theory]
    [InlineData("PUT", "If-None-Match", 409, "ConditionalRequestConflict")]
    [InlineData("PUT", "If-Match", 409, "ConditionalRequestConflict")]
    [InlineData("POST", "If-None-Match", 409, "ConditionalRequestConflict")]
    [InlineData("DELETE", "If-Match", 409, "ConditionalRequestConflict")]
    [InlineData("PUT", "x-amz-copy-source-if-match", 503, "ServiceUnavailable")]
    [InlineData("PUT", "Content-Type", 503, "ServiceUnavailable")]
    [InlineData("GET", "If-None-Match", 503, "ServiceUnavailable")]
    public void Conditional_write_that_may_have_happened_is_a_conflict(string method, string header, int status, string code)
    {
        S3Error error = RequestErrors.Complete(Call(method, "", header), ObjectError.OutcomeUnknown.ToS3());
        Assert.Equal((status, code), (error.Status, error.Code));
        Assert.Contains("may or may not have taken effect", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Conditional_write_that_surely_did_nothing_can_be_repeated() => Assert.Equal(
        503, RequestErrors.Complete(Call("PUT", "", "If-None-Match"), ObjectError.WriteQuorumLost.ToS3()).Status);

    [Theory]
    [InlineData("PUT", "If-Match", "If-Match")]
    [InlineData("PUT", "If-None-Match", "If-None-Match")]
    [InlineData("DELETE", "x-amz-if-match-size", "If-Match-Size")]
    [InlineData("DELETE", "x-amz-if-match-size,If-Match", null)]
    public void Failed_condition_is_named_where_it_is_known(string method, string headers, string? condition)
    {
        S3Error error = RequestErrors.Complete(Call(method, "", headers.Split(',')), S3Error.PreconditionFailed);
        Assert.Equal(condition, error.Details.SingleOrDefault(detail => detail.Key == "Condition").Value);
    }

    private static S3Call Call(string method, string query, params string[] headers)
    {
        var context = new DefaultHttpContext();
        context.Request.Method = method;
        Array.ForEach(headers, header => context.Request.Headers[header] = "*");
        Assert.True(S3Query.TryParse(query, out S3Query parsed));
        S3Services services = new(new S3Options(), null!, NodeSizing.Small, TimeProvider.System, null!, null!);
        return new S3Call(services, context, "") { Query = parsed };
    }
}
