using System.Globalization;
using System.Xml.Linq;
using Cairn.Client.Settings;

namespace Cairn.Migration.Adaptation;

/// <summary>Reduces lifecycle rules to the actions and filters that Cairn implements.</summary>
/// <remarks>Invariant: the result deletes nothing that the original rules would have kept.</remarks>
internal static class ForeignLifecycle
{
    private const string Conditions = "And Prefix Tag Key Value ObjectSizeGreaterThan ObjectSizeLessThan";

    /// <summary>S3's limit, which MinIO does not have.</summary>
    private const int MaxKeptVersions = 100;

    private static readonly Dictionary<string, string> Actions = new()
    {
        ["Expiration"] = "Days Date ExpiredObjectDeleteMarker",
        ["NoncurrentVersionExpiration"] = "NoncurrentDays NewerNoncurrentVersions",
        ["AbortIncompleteMultipartUpload"] = "DaysAfterInitiation",
    };

    public static void Adapt(XElement root, ElementPruner pruner)
    {
        // MinIO records when the rules were changed.
        root.Named("ExpiryUpdatedAt").Remove();
        pruner.Drop(root.Elements().Where(element => element.Name.LocalName != "Rule"));
        foreach (XElement rule in root.Elements().ToArray())
        {
            if (!TryAdaptFilter(rule) || !TryAdaptActions(rule, pruner))
            {
                pruner.Drop([rule]);
            }
        }
    }

    /// <summary>Gives the filter S3's form, where And is present exactly if there are several conditions.</summary>
    private static bool TryAdaptFilter(XElement rule)
    {
        if (rule.Named("Filter") is not [var filter, ..])
        {
            return true;
        }

        if (ElementPruner.HasOthers(filter, Conditions) || filter.Named("Tag").Any(ElementPruner.IsForeignTag))
        {
            return false;
        }

        XElement[] conditions =
        [
            .. rule.Named("Prefix").Where(prefix => prefix.Value.Length > 0 && prefix.Parent == rule),
            .. filter.Named("Prefix").Where(prefix => prefix.Value.Length > 0),
            .. filter.Named("Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan"),
        ];
        rule.Named("Prefix").Where(prefix => prefix.Parent == rule).Remove();
        filter.RemoveNodes();
        filter.Add(conditions.Length > 1 ? new XElement(filter.Name.Namespace + "And", conditions) : conditions);
        return filter.Named("Prefix").Length <= 1;
    }

    private static bool TryAdaptActions(XElement rule, ElementPruner pruner)
    {
        // An unknown element that is not named like an action may be a condition.
        XElement[] others =
            [.. rule.Elements().Except(rule.Named(["ID", "Status", "Prefix", "Filter", .. Actions.Keys]))];
        if (!others.All(other => other.Name.LocalName.Contains("Transition", StringComparison.Ordinal)
            || other.Name.LocalName.EndsWith("Expiration", StringComparison.Ordinal)))
        {
            return false;
        }

        pruner.Drop(others);
        pruner.Drop(rule.Named("ExpiredObjectAllVersions"));
        foreach (XElement formerName in rule.Named("MaxNoncurrentVersions"))
        {
            formerName.Name = formerName.Name.Namespace + "NewerNoncurrentVersions";
        }

        // MinIO's clients send zero for a number that is not set.
        rule.Named("Days", "NoncurrentDays", "NewerNoncurrentVersions")
            .Where(count => count.Value.Trim() == "0").Remove();
        bool hasTags = rule.Named("Tag").Length > 0;
        if (hasTags || rule.Named("Days", "Date").Length > 0)
        {
            pruner.Drop(rule.Named("ExpiredObjectDeleteMarker"));
        }

        if (hasTags || rule.Named("ObjectSizeGreaterThan", "ObjectSizeLessThan").Length > 0)
        {
            pruner.Drop(rule.Named("AbortIncompleteMultipartUpload"));
        }

        pruner.Drop(rule.Named([.. Actions.Keys]).Where(IsForeign));
        return rule.Named([.. Actions.Keys]).Length > 0;
    }

    private static bool IsForeign(XElement action)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        return !action.HasElements
            || ElementPruner.HasOthers(action, Actions[action.Name.LocalName])
            || (long.TryParse(action.FindText("NewerNoncurrentVersions"), culture, out long kept)
                && kept > MaxKeptVersions)
            || (DateTimeOffset.TryParse(action.FindText("Date"), culture, DateTimeStyles.AssumeUniversal, out var date)
                && date.UtcDateTime.TimeOfDay != TimeSpan.Zero);
    }
}
