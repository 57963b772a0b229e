using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Microsoft.Win32.SafeHandles;

namespace Cairn.UnitTests.Drives;

/// <summary>Writes the rows of an index and the files of a log from short descriptions.</summary>
/// <remarks>
/// Rows: "highest=5", "floor=5" and "mark=5" are counters, and "mark=5!" begins a history. "a=5" is a head with its promise, and "a=5?" a
/// damaged head. "S=5" is a shard. "-a" deletes a row. "log=2" is a checkpoint of the opening A, and "log=2!" needs its first file.
/// "synced=2:5" records that the log has reached the sequence number 5 in file 2.
/// Files: "2@0A: a=5 X" is file 2 with the stamp A at the sequence number 0, then one record for each row. "X" is a damaged record, and
/// "A~" a damaged stamp. A bar separates files.
/// </remarks>
internal sealed partial class ScriptedLog : IDisposable
{
    private const int PromiseEnd = 2 + Ballot.Size;

    private readonly Dictionary<IndexKey, byte[]> _rows = [];

    public ScriptedLog(string index, string files)
    {
        foreach (string word in Split(index))
        {
            if (word.Split('=', ':') is ["synced", string file, string next])
            {
                using SafeFileHandle handle = Files.Open(SyncedEnd.FileName, FileMode.Create, FileAccess.Write);
                new SyncedEnd(GetOpening('A'), ParseNumber(file), ParseNumber(next), default).Write(handle);
                continue;
            }

            IndexChange row = Parse(word);
            _rows[new IndexKey(row.Family, row.Key)] = row.Value.ToArray();
        }

        foreach (Match file in FilePattern.Matches(files))
        {
            File.WriteAllBytes(Path.Combine(Files.Folder, Files.NameOf(ParseNumber(file.Groups["number"].Value))), Encode(file.Groups));
        }
    }

    public NumberedFiles Files { get; } = new(Directory.CreateTempSubdirectory("cairn-log-").FullName, IndexLog.FilePrefix);

    [GeneratedRegex(@"(?<number>\d+)@(?<sequence>\d+)(?<stamp>[A-Z])?(?<damage>~)?:(?<rows>[^|]*)")]
    private static partial Regex FilePattern { get; }

    public static Guid GetOpening(char letter) => new(letter, 0, 0, new byte[8]);

    public static byte[] Encode(string row, long sequence)
    {
        IndexChange change = Parse(row);
        IndexBatch batch = new();
        if (change.IsDelete)
        {
            batch.Delete(change.Family, change.Key);
        }
        else
        {
            batch.Put(change.Family, change.Key, change.Value);
        }

        byte[] record = new byte[LogRecord.SizeOf(batch)];
        LogRecord.Encode(batch, sequence, record);
        return record;
    }

    public byte[]? FindRow(IndexKey key) => _rows.GetValueOrDefault(key);

    public void Dispose() => Directory.Delete(Files.Folder, recursive: true);

    private static string[] Split(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static byte ParseNumber(string text) => byte.Parse(text.TrimEnd('!', '?'), CultureInfo.InvariantCulture);

    private static byte[] Encode(GroupCollection file)
    {
        long sequence = ParseNumber(file["sequence"].Value);
        List<byte> bytes = [];
        if (file["stamp"].Success)
        {
            Add(LogStamp.Encode(GetOpening(file["stamp"].Value[0]), sequence++), file["damage"].Success);
        }

        foreach (string row in Split(file["rows"].Value))
        {
            Add(Encode(row, sequence++), isDamaged: row == "X");
        }

        return [.. bytes];

        void Add(byte[] record, bool isDamaged)
        {
            record[^1] ^= isDamaged ? (byte)0x14 : (byte)0;
            bytes.AddRange(record);
        }
    }

    private static IndexChange Parse(string word)
    {
        string[] parts = word.TrimStart('-').Split('=');
        (string name, bool isMarked) = (parts[0], word[^1] is '!' or '?');
        byte number = parts is [_, var text] ? ParseNumber(text) : (byte)0;
        IndexFamily family = name.Length > 1 ? IndexFamily.System : char.IsUpper(name[0]) ? IndexFamily.Shards : IndexFamily.Heads;
        byte[] key = name == "mark" ? [(byte)'w', .. new byte[16]] : Encoding.ASCII.GetBytes(name);
        byte[] row = new byte[41 + RowSeal.Size];
        switch (name)
        {
            case "log":
                row = new LogCheckpoint(GetOpening('A'), number, isMarked).Encode();
                break;
            case "highest" or "floor":
                row[Ballot.Size] = number;
                break;
            case "mark":
                (row[32], row[40]) = (isMarked ? number : (byte)0, number);
                break;
            default:
                (row[1], row[PromiseEnd - 1]) = (isMarked ? (byte)2 : (byte)0, number);
                break;
        }

        RowSeal.Write(family, key, row);
        return new IndexChange(family, key, row, word[0] == '-');
    }
}
