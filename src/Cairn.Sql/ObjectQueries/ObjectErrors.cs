using System.Text.RegularExpressions;
using Cairn.Sql.Files;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Rewrites DuckDB's errors about local copies. They name a file in the cache and suggest options that Cairn lacks.</summary>
internal static partial class ObjectErrors
{
    public static bool NamesFile(string message) => CachePath().IsMatch(message);

    /// <summary>Returns null if the failure is not about the local copy of an object.</summary>
    public static TableException? Translate(Exception failure, IReadOnlyList<ObjectScan> scans, FileLease files)
    {
        if (failure is not (TableException or IOException) || CachePath().Matches(failure.Message) is not [.., var path])
        {
            return null;
        }

        foreach (ObjectScan scan in scans)
        {
            string name = path.Groups["name"].Value;
            if (scan.Objects.FirstOrDefault(item => Path.GetFileName(files.Take(item).Path) == name) is not { } source)
            {
                continue;
            }

            string cause = CachePath().Replace(Advice().Replace(failure.Message, ""), _ => source.Address).ReplaceLineEndings("; ");
            TableError error = (failure as TableException)?.Error ?? TableError.Unavailable;
            bool mayBeImported = error == TableError.Invalid && scan.Reference.Options.Format != ObjectFormat.Parquet;
            string remedy = mayBeImported ? " Correct the file, or load it with cairn sql import." : "";
            return new TableException(error, $"{source.Address} cannot be read. {cause.TrimEnd('.', ' ', ';')}.{remedy}", failure);
        }

        return null;
    }

    // Messages from workers have paths relative to the engine's directory. The node's own have absolute paths in quotes.
    [GeneratedRegex(@"((?<=')/[^']*/|(?<![\w/]))cache/(?<name>[0-9]+\.parquet)")]
    private static partial Regex CachePath();

    [GeneratedRegex(@"(Possible (fixes|Solution)|Try (increasing|auto-detecting|setting)|\n  file = ).*", RegexOptions.Singleline)]
    private static partial Regex Advice();
}
