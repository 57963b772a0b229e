using System.Text.Json.Serialization.Metadata;

namespace Cairn.Federation.Formats;

/// <summary>One kind of call between sites.</summary>
/// <param name="Operation">On the wire: never renumber.</param>
/// <param name="Request">What is asked, beside states or bytes.</param>
/// <param name="Answer">What is answered, beside states or bytes.</param>
internal sealed record SiteCall<TRequest, TAnswer>(byte Operation, JsonTypeInfo<TRequest> Request, JsonTypeInfo<TAnswer> Answer)
{
    /// <summary>A site that was restored from a backup may make it, and nobody takes in anything of that site by it.</summary>
    public bool AllowsRestored { get; init; }

    public SiteLane Lane { get; init; } = SiteLane.Calls;

    /// <summary>Its greetings carry receipts.</summary>
    public bool HasReceipts { get; init; }

    /// <summary>Its answers count against the limits of bandwidth.</summary>
    public bool IsBulk { get; init; }
}
