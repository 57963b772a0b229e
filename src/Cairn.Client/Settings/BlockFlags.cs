using System.Xml.Linq;

namespace Cairn.Client.Settings;

/// <summary>Inspects and changes the flags of a public access block. A null document has none.</summary>
/// <remarks>Two flags only reject new policies and ACLs. The other two restrict the access that those grant.</remarks>
public static class BlockFlags
{
    internal const string BlockAcls = "BlockPublicAcls";
    internal const string IgnoreAcls = "IgnorePublicAcls";
    internal const string BlockPolicy = "BlockPublicPolicy";
    internal const string RestrictPolicy = "RestrictPublicBuckets";

    private static readonly string[] Names = [BlockAcls, IgnoreAcls, BlockPolicy, RestrictPolicy];

    /// <summary>The block that has all four flags.</summary>
    public static string Strictest { get; } = Write(_ => true);

    /// <summary>Returns the wanted block, with those flags of the present one that restrict access.</summary>
    public static string? KeepRestrictions(string? wanted, string? present)
    {
        bool IsKept(string flag) => flag is IgnoreAcls or RestrictPolicy && Has(present, flag) && !Has(wanted, flag);
        return Names.Any(IsKept) ? Write(flag => Has(wanted, flag) || IsKept(flag)) : wanted;
    }

    /// <summary>Returns the block as it is while a public policy is written.</summary>
    public static string AdmitPolicy(string block) => Without(block, BlockPolicy);

    internal static bool Has(string? block, string flag) => SettingXml.Has(block, flag, "true");

    internal static string Without(string block, string lifted) => Write(flag => flag != lifted && Has(block, flag));

    private static string Write(Func<string, bool> isSet) => SettingXml.Write(
        new XElement("PublicAccessBlockConfiguration", Names.Select(flag => new XElement(flag, isSet(flag)))));
}
