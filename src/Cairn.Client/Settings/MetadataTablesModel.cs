using System.Xml.Linq;

namespace Cairn.Client.Settings;

/// <summary>The configuration of a bucket's journal and inventory, without the status that a GET also has.</summary>
internal sealed record MetadataTablesModel(bool HasInventory, int? JournalDays)
{
    public static MetadataTablesModel Parse(XElement root)
    {
        bool hasInventory = root.Named("InventoryTableConfiguration", "InventoryTableConfigurationResult")
            .Any(table => table.FindText("ConfigurationState") == "ENABLED");
        bool expires = root.FindText("Expiration") != "DISABLED";
        return new(hasInventory, expires ? (int?)root.Named("Days").FirstOrDefault() : null);
    }

    public string ToDocument()
    {
        XElement state = new("ConfigurationState", HasInventory ? "ENABLED" : "DISABLED");
        XElement expiration = new("RecordExpiration", JournalDays is null ? null : new XElement("Days", JournalDays));
        return SettingXml.Write(new XElement(
            "MetadataConfiguration",
            new XElement("JournalTableConfiguration", expiration),
            new XElement("InventoryTableConfiguration", state)));
    }
}
