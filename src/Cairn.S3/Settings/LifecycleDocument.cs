using System.Globalization;
using System.Text;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Store;

namespace Cairn.S3.Settings;

/// <summary>The document of a bucket's lifecycle rules, in S3's present form and in the one before, which knows no Filter.</summary>
/// <remarks>Errors are those of AWS, also where they name an argument.</remarks>
public static class LifecycleDocument
{
    /// <summary>The minimum size with which small objects are archived too.</summary>
    internal const string VariesByClass = "varies_by_storage_class";

    /// <summary>S3's limit.</summary>
    private const int MaxRules = 1000;

    /// <summary>S3's limit, in characters.</summary>
    private const int MaxIdLength = 255;

    /// <summary>S3's limit.</summary>
    private const int MostKeptNoncurrent = 100;

    /// <summary>In bytes: all settings of a bucket are one document of the store. A thousand usual rules have half of it.</summary>
    private const int MaxSize = 640 << 10;

    private const string Root = "LifecycleConfiguration";
    private const string NoncurrentTransition = "NoncurrentVersionTransition";

    private static readonly string[] DateFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    /// <summary>Returns what a store needs to apply these rules, and to keep the versions that wait for replication.</summary>
    public static LifecycleParts CreateParts(ObjectStore store) =>
        new(Find) { IsOwedAsync = (bucket, version, token) => VersionDelivery.IsOwedAsync(store, bucket, version, token) };

    /// <exception cref="S3Exception">The document is invalid, or has a transition that is not accepted.</exception>
    internal static string Parse(ReadOnlyMemory<byte> document, AwsLabels labels)
    {
        XmlElement root = WithIds(XmlInput.Parse(document, Root));
        XmlElement? first = root.Children.SelectMany(rule => rule.Children).FirstOrDefault(IsTransition);
        if (labels == AwsLabels.Off && first is not null)
        {
            throw new S3Exception(S3Error.NotImplemented
                .Because("Transitions can only change a label. To accept them, start the nodes with --aws-labels on.")
                .With("Element", first.Name));
        }

        foreach (LifecycleTransition transition in Read(root).All.SelectMany(rule => rule.Transitions))
        {
            if (labels.Check(transition.StorageClass) is { } error)
            {
                throw new S3Exception(error);
            }
        }

        string text = XmlText.Render(root);
        return Encoding.UTF8.GetByteCount(text) <= MaxSize
            ? text
            : throw Malformed($"The document has more than {MaxSize:N0} bytes.");
    }

    /// <summary>The rules of a document that nobody has set for a bucket yet.</summary>
    /// <exception cref="S3Exception">The document is invalid.</exception>
    public static LifecycleRules ReadDraft(ReadOnlyMemory<byte> document) => Read(WithIds(XmlInput.Parse(document, Root)));

    /// <summary>The rules that were set for a bucket; null when there are none.</summary>
    /// <exception cref="S3Exception">A newer release wrote them.</exception>
    public static LifecycleRules? Find(BucketSettings settings)
    {
        ArgumentNullException.ThrowIfNull(settings);
        return settings.Find(SettingNames.Lifecycle) is null ? null : settings.Read(static kept =>
            Load(kept.Find(SettingNames.Lifecycle)!) with
            {
                ArchivesSmallObjects = kept.Find(SettingNames.SmallestTransition) == VariesByClass,
            });
    }

    /// <summary>Reads a text that <see cref="Parse"/> returned.</summary>
    internal static LifecycleRules Load(string text) => Read(XmlInput.Parse(Encoding.UTF8.GetBytes(text), Root));

    // S3 gives rules an ID that have none. The same document always gets the same ones, so that clients see no change.
    private static XmlElement WithIds(XmlElement root)
    {
        HashSet<string?> taken = [.. root.ChildrenNamed("Rule").Select(rule => rule.ChildText("ID")?.Trim())];
        int number = 0;
        return root with { Children = [.. root.Children.Select(Name)] };

        XmlElement Name(XmlElement rule)
        {
            if (rule.Name != "Rule" || rule.ChildText("ID")?.Trim() is { Length: > 0 })
            {
                return rule;
            }

            string id;
            do
            {
                id = string.Create(CultureInfo.InvariantCulture, $"rule-{++number}");
            }
            while (!taken.Add(id));
            return rule with { Children = [new XmlElement("ID", id, [], null), .. rule.Children.Where(child => child.Name != "ID")] };
        }
    }

    private static LifecycleRules Read(XmlElement root)
    {
        LifecycleRule[] rules = [.. root.ChildrenNamed("Rule").Select(ReadRule)];
        if (rules.Length is 0 or > MaxRules)
        {
            throw Malformed($"The configuration has {rules.Length} rules; it must have 1 to {MaxRules}.");
        }

        return rules.GroupBy(rule => rule.Id).FirstOrDefault(group => group.Count() > 1) is { } twice
            ? throw Invalid("Rule ID must be unique. Found same ID for more than one rule", "ID", twice.Key)
            : new LifecycleRules(rules);
    }

    private static LifecycleRule ReadRule(XmlElement rule)
    {
        string id = rule.ChildText("ID")!.Trim();
        if (id.Length > MaxIdLength)
        {
            throw Invalid($"ID length should not exceed allowed limit of {MaxIdLength}", "ID", id);
        }

        string? status = rule.ChildText("Status")?.Trim();
        if (status is not ("Enabled" or "Disabled"))
        {
            throw Malformed("Each Rule needs a Status of Enabled or Disabled.");
        }

        if (rule.Child("Filter") is not null && rule.Child("Prefix") is not null)
        {
            throw Malformed("A Rule can have either a Filter or the legacy Prefix element, but not both.");
        }

        LifecycleRule read = ReadFilter(rule, new LifecycleRule { Id = id, IsEnabled = status == "Enabled" });
        read = ReadExpiration(rule.Child("Expiration"), read);
        read = ReadNoncurrent(rule.Child("NoncurrentVersionExpiration"), read);
        read = read with { Transitions = ReadTransitions(rule) };
        return ReadUploads(rule.Child("AbortIncompleteMultipartUpload"), read) switch
        {
            { Days: null, Date: null, NoncurrentDays: null, UploadDays: null, RemovesMarkers: false, Transitions: [] }
                when rule.Child("Expiration") is null => throw Malformed(
                    "A Rule needs an action, such as an Expiration or an AbortIncompleteMultipartUpload."),
            var whole => whole,
        };
    }

    private static LifecycleRule ReadFilter(XmlElement rule, LifecycleRule read)
    {
        if (rule.Child("Filter") is not { } filter)
        {
            return read with { Prefix = rule.ChildText("Prefix") ?? "" };
        }

        if (filter.Children.Count > 1)
        {
            throw Malformed("A Filter can contain only one condition; combine multiple conditions in an And element.");
        }

        XmlElement conditions = filter.Child("And") ?? filter;
        if (conditions != filter && conditions.Children.Count < 2)
        {
            throw Malformed("An And element must contain at least two conditions.");
        }

        long? above = ReadNumber(conditions, "ObjectSizeGreaterThan", least: 0);
        long? below = ReadNumber(conditions, "ObjectSizeLessThan", least: 1);
        return above >= below
            ? throw Invalid("ObjectSizeGreaterThan must be less than ObjectSizeLessThan", "ObjectSizeGreaterThan", $"{above}")
            : read with
            {
                Prefix = conditions.ChildText("Prefix") ?? "",
                Tags = TagSet.Parse(conditions, TagSet.MaxOfObject),
                SizeAbove = above,
                SizeBelow = below,
            };
    }

    private static LifecycleRule ReadExpiration(XmlElement? expiration, LifecycleRule rule)
    {
        if (expiration is null)
        {
            return rule;
        }

        int? days = ReadDays(expiration, "Days");
        DateTimeOffset? date = ReadDate(expiration.ChildText("Date")?.Trim());
        string? markers = expiration.ChildText("ExpiredObjectDeleteMarker")?.Trim();
        bool removesMarkers = string.Equals(markers, "true", StringComparison.OrdinalIgnoreCase);
        if (markers is not null && !removesMarkers && !string.Equals(markers, "false", StringComparison.OrdinalIgnoreCase))
        {
            throw Malformed("ExpiredObjectDeleteMarker must be true or false.");
        }

        return days is not null && date is not null ? throw Malformed("An Expiration can have either Days or a Date, but not both.")
            : days is null && date is null && markers is null
                ? throw Malformed("An Expiration needs Days, a Date or an ExpiredObjectDeleteMarker.")
            : removesMarkers && (days is not null || date is not null) ? throw new S3Exception(S3Error.InvalidRequest.Because(
                "ExpiredObjectDeleteMarker cannot be specified with Days or Date in a Lifecycle Expiration Policy."))
            : removesMarkers && rule.Tags.Count > 0
                ? throw new S3Exception(S3Error.InvalidRequest.Because("ExpiredObjectDeleteMarker cannot be specified with Tags."))
            : rule with { Days = days, Date = date, RemovesMarkers = removesMarkers };
    }

    // S3 demands NoncurrentDays. MinIO's client leaves it out where versions are only counted.
    private static LifecycleRule ReadNoncurrent(XmlElement? expiration, LifecycleRule rule)
    {
        if (expiration is null)
        {
            return rule;
        }

        int kept = ReadKept(expiration);
        int? days = ReadDays(expiration, "NoncurrentDays");
        if (days is null && kept == 0)
        {
            throw Malformed("A NoncurrentVersionExpiration needs NoncurrentDays.");
        }

        return rule with { NoncurrentDays = days ?? 0, KeptNoncurrent = kept };
    }

    private static int ReadKept(XmlElement action)
    {
        const string Name = "NewerNoncurrentVersions";
        long kept = ReadNumber(action, Name, least: 1) ?? 0;
        if (kept > MostKeptNoncurrent)
        {
            throw Invalid($"{Name} must not exceed {MostKeptNoncurrent}", Name, $"{kept}");
        }

        return (int)kept;
    }

    private static bool IsTransition(XmlElement action) => action.Name is "Transition" or NoncurrentTransition;

    private static LifecycleTransition[] ReadTransitions(XmlElement rule)
    {
        LifecycleTransition[] all = [.. rule.Children.Where(IsTransition).Select(ReadTransition)];
        if (all.DistinctBy(transition => (transition.IsForNoncurrent, transition.StorageClass)).Count() < all.Length)
        {
            throw new S3Exception(
                S3Error.InvalidRequest.Because("The transitions of a Rule must have different storage classes."));
        }

        return all;
    }

    private static LifecycleTransition ReadTransition(XmlElement action)
    {
        string storageClass = action.ChildText("StorageClass")?.Trim() ?? "";
        if (!StorageClasses.IsLabel(storageClass))
        {
            throw Malformed($"A {action.Name} needs one of the classes {string.Join(", ", StorageClasses.Labels)}.");
        }

        bool isForNoncurrent = action.Name == NoncurrentTransition;
        long? days = ReadNumber(action, isForNoncurrent ? "NoncurrentDays" : "Days", least: 0);
        DateTimeOffset? date = ReadDate(action.ChildText("Date")?.Trim());
        if (days.HasValue == date.HasValue)
        {
            throw Malformed($"A {action.Name} needs {(isForNoncurrent ? "NoncurrentDays" : "either Days or a Date")}.");
        }

        return new LifecycleTransition(storageClass)
        {
            IsForNoncurrent = isForNoncurrent,
            Days = int.CreateSaturating(days ?? 0),
            Date = date,
            KeptNoncurrent = ReadKept(action),
        };
    }

    private static LifecycleRule ReadUploads(XmlElement? abort, LifecycleRule rule)
    {
        if (abort is null)
        {
            return rule;
        }

        int days = ReadDays(abort, "DaysAfterInitiation")
            ?? throw Malformed("An AbortIncompleteMultipartUpload needs DaysAfterInitiation.");
        string? obstacle = rule.Tags.Count > 0 ? "Tags" : (rule.SizeAbove ?? rule.SizeBelow) is not null ? "Object Size" : null;
        return obstacle is null
            ? rule with { UploadDays = days }
            : throw new S3Exception(
                S3Error.InvalidRequest.Because($"AbortIncompleteMultipartUpload cannot be specified with {obstacle}."));
    }

    private static int? ReadDays(XmlElement action, string name)
    {
        if (action.Child(name) is not { } element)
        {
            return null;
        }

        return !int.TryParse(element.Text.AsSpan().Trim(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int days)
            ? throw Malformed($"{name} must be a number of days.")
            : days > 0 ? days
            : throw Invalid($"'{name}' for {action.Name} action must be a positive integer", name, element.Text.Trim());
    }

    private static long? ReadNumber(XmlElement parent, string name, long least) => parent.Child(name) switch
    {
        null => null,
        var element when !long.TryParse(
            element.Text.AsSpan().Trim(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) =>
            throw Malformed($"{name} must be a number."),
        var element when long.Parse(element.Text.AsSpan().Trim(), CultureInfo.InvariantCulture) is var number && number >= least => number,
        var element => throw Invalid($"{name} must be {least} or more", name, element.Text.Trim()),
    };

    private static DateTimeOffset? ReadDate(string? text)
    {
        if (text is null)
        {
            return null;
        }

        const DateTimeStyles Styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        return !DateTimeOffset.TryParseExact(text, DateFormats, CultureInfo.InvariantCulture, Styles, out DateTimeOffset date)
            ? throw Malformed("Date must be an ISO 8601 date.")
            : date.TimeOfDay == TimeSpan.Zero ? date
            : throw Invalid("'Date' must be at midnight GMT", "Date", text);
    }

    private static S3Exception Invalid(string reason, string argument, string value) =>
        new(S3Error.InvalidArgument.Because(reason).With("ArgumentName", argument).With("ArgumentValue", value));

    private static S3Exception Malformed(string reason) => new(DocumentShape.Malformed(reason));
}
