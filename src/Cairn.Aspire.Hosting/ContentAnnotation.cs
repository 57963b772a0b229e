using Aspire.Hosting.ApplicationModel;

namespace Cairn.Aspire.Hosting;

/// <summary>The items that a store creates when it starts.</summary>
internal sealed class ContentAnnotation : IResourceAnnotation
{
    public SortedSet<string> Buckets { get; } = new(StringComparer.Ordinal);

    public string? InitFile { get; set; }

    public static ContentAnnotation Of(ICairnResource store) => store.Annotations.OfType<ContentAnnotation>().Single();
}
