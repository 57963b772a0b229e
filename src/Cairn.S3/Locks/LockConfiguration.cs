using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Locks;
using Cairn.S3.Settings;

namespace Cairn.S3.Locks;

/// <summary>The document of a bucket's object lock.</summary>
internal static class LockConfiguration
{
    /// <exception cref="S3Exception">MalformedXML, or InvalidArgument for a period out of range.</exception>
    public static BucketLock Parse(ReadOnlyMemory<byte> document)
    {
        XmlElement configuration = XmlInput.Parse(document, "ObjectLockConfiguration");
        if (configuration.ChildText("ObjectLockEnabled")?.Trim() != "Enabled")
        {
            throw Malformed("ObjectLockEnabled must be Enabled: object lock cannot be disabled.");
        }

        if (configuration.Child("Rule") is not { } rule)
        {
            return new BucketLock(null);
        }

        if (rule.Child("DefaultRetention") is not { } retention
            || LockText.FindMode(retention.ChildText("Mode")?.Trim()) is not { } mode)
        {
            throw Malformed("A rule needs a DefaultRetention whose Mode is GOVERNANCE or COMPLIANCE.");
        }

        (XmlElement? days, XmlElement? years) = (retention.Child("Days"), retention.Child("Years"));
        return (days is null) == (years is null)
            ? throw Malformed("A DefaultRetention needs either Days or Years.")
            : new BucketLock(new DefaultRetention(
                mode, ReadPeriod(days, DefaultRetention.MostDays), ReadPeriod(years, DefaultRetention.MostYears)));
    }

    public static void Render(XmlOutput xml, BucketLock bucketLock)
    {
        xml.OpenResult("ObjectLockConfiguration"u8);
        xml.Element("ObjectLockEnabled"u8, "Enabled");
        if (bucketLock.Default is { } rule)
        {
            xml.Open("Rule"u8);
            xml.Open("DefaultRetention"u8);
            xml.Element("Mode"u8, LockText.Format(rule.Mode));
            if (rule.Days > 0)
            {
                xml.Element("Days"u8, rule.Days);
            }
            else
            {
                xml.Element("Years"u8, rule.Years);
            }

            xml.Close("DefaultRetention"u8);
            xml.Close("Rule"u8);
        }

        xml.Close("ObjectLockConfiguration"u8);
    }

    private static int ReadPeriod(XmlElement? element, int most)
    {
        if (element is null)
        {
            return 0;
        }

        if (!int.TryParse(element.Text.AsSpan().Trim(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int period))
        {
            throw Malformed($"{element.Name} must be a number.");
        }

        string? problem = period <= 0 ? "Default retention period must be a positive integer value."
            : period > most ? $"Default retention period cannot be more than {most.ToString(CultureInfo.InvariantCulture)} {element.Name}."
            : null;
        return problem is null
            ? period
            : throw new S3Exception(S3Error.InvalidArgument.Because(problem).With("ArgumentName", element.Name));
    }

    private static S3Exception Malformed(string reason) =>
        new(DocumentShape.Malformed(reason));
}
