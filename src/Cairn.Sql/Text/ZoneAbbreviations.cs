namespace Cairn.Sql.Text;

/// <summary>The common abbreviations of time zones, with the fixed offsets that PostgreSQL gives them by default.</summary>
public static class ZoneAbbreviations
{
    /// <summary>Returns the seconds east of UTC, or null if the abbreviation is unknown.</summary>
    public static int? FindOffset(string name) => 60 * name.ToUpperInvariant() switch
    {
        "HST" => -600,
        "AKST" => -540,
        "AKDT" or "PST" => -480,
        "PDT" or "MST" => -420,
        "MDT" or "CST" => -360,
        "CDT" or "EST" => -300,
        "EDT" or "AST" => -240,
        "NST" => -210,
        "ADT" or "BRT" => -180,
        "NDT" => -150,
        "Z" or "ZULU" or "UT" or "UTC" or "UCT" or "GMT" or "WET" => 0,
        "BST" or "CET" or "MET" or "MEZ" or "WAT" => 60,
        "CEST" or "MEST" or "MESZ" or "EET" or "IST" or "SAST" => 120,
        "EEST" or "EAT" or "IDT" => 180,
        "PKT" => 300,
        "ICT" => 420,
        "AWST" or "HKT" or "MYT" or "PHT" => 480,
        "JST" or "KST" => 540,
        "ACST" => 570,
        "AEST" => 600,
        "ACDT" => 630,
        "AEDT" => 660,
        "NZST" => 720,
        "NZDT" => 780,
        _ => (int?)null,
    };
}
