using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Settings;

/// <summary>A routing rule of a website. The parts of the target that are null are taken from the request.</summary>
internal sealed record WebsiteRule(string? Protocol, string? Host)
{
    /// <summary>The rule applies only to keys with this prefix.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>If set, the rule applies only after reading the object has failed with this status.</summary>
    public int? ErrorStatus { get; init; }

    public string? NewPrefix { get; init; }

    public string? NewKey { get; init; }

    public int RedirectStatus { get; init; } = StatusCodes.Status301MovedPermanently;
}
