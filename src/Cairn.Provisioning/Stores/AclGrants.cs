using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Cairn.Provisioning.Stores;

/// <summary>Converts a bucket's ACL. The owner and S3's groups get names that mean the same in every store.</summary>
internal static class AclGrants
{
    private const string Groups = "http://acs.amazonaws.com/groups/global/";

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";
    private static readonly XNamespace Xsi = "http://www.w3.org/2001/XMLSchema-instance";

    private static JsonArray Private => new(Grant("owner", "FULL_CONTROL"));

    /// <summary>Returns null for the ACL that every new bucket has, and otherwise the grants.</summary>
    public static JsonNode? Normalize(JsonNode? grants) => JsonNode.DeepEquals(grants, Private) ? null : grants;

    public static JsonNode? Read(string xml)
    {
        XElement root = XElement.Parse(xml);
        Dictionary<string, string> names = ListNames(root).ToDictionary(pair => pair.Value, pair => pair.Key);
        JsonNode[] grants =
        [
            .. from grant in root.Descendants(S3 + "Grant")
               let grantee = grant.Descendants().First(element => element.Name.LocalName is "ID" or "URI").Value
               select Grant(names.GetValueOrDefault(grantee, grantee), grant.Element(S3 + "Permission")!.Value),
        ];
        return grants.Length == 0 ? null : Normalize(new JsonArray(grants));
    }

    /// <summary>Replaces the grants in the bucket's current document, which names the owner.</summary>
    public static string Replace(string xml, JsonNode? grants)
    {
        XElement root = XElement.Parse(xml);
        Dictionary<string, string> names = ListNames(root);
        root.Element(S3 + "AccessControlList")!.ReplaceNodes(
            from grant in grants?.AsArray() ?? Private
            let name = (string)grant["grantee"]!
            let grantee = names.GetValueOrDefault(name, name)
            let isGroup = grantee.StartsWith(Groups, StringComparison.Ordinal)
            select new XElement(
                S3 + "Grant",
                new XElement(
                    S3 + "Grantee",
                    new XAttribute(XNamespace.Xmlns + "xsi", Xsi),
                    new XAttribute(Xsi + "type", isGroup ? "Group" : "CanonicalUser"),
                    new XElement(S3 + (isGroup ? "URI" : "ID"), grantee)),
                new XElement(S3 + "Permission", (string?)grant["permission"])));
        return root.ToString(SaveOptions.DisableFormatting);
    }

    private static Dictionary<string, string> ListNames(XElement root) => new()
    {
        ["owner"] = root.Element(S3 + "Owner")!.Element(S3 + "ID")!.Value,
        ["everyone"] = Groups + "AllUsers",
        ["authenticated"] = Groups + "AuthenticatedUsers",
    };

    private static JsonObject Grant(string grantee, string permission) => new() { ["grantee"] = grantee, ["permission"] = permission };
}
