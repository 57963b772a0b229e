using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Checks the ids that rows come with, and makes the others. The ids of Take sort by time.</summary>
internal sealed class RowIds(TableEnvironment parts)
{
    private const int SequenceBits = 12;
    private const int NodeBits = 10;
    private const int PatternBytes = 64 << 10;

    private static readonly DateTimeOffset SnowflakeEpoch = new(2022, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly LruCache<Regex> _patterns = new(parts.Memory.ScaleCache(256 * PatternBytes));
    private readonly long _node = BitConverter.ToUInt16(SHA256.HashData(Encoding.UTF8.GetBytes(parts.Options.NodeId))) % (1 << NodeBits);
    private readonly Lock _gate = new();
    private long _tick;

    public static string? FindProblem(TableSettings settings)
    {
        try
        {
            _ = settings.IdPattern.Length == 0 ? null : Compile(settings.IdPattern);
            return null;
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            return $"The ID pattern must be a valid regular expression without backreferences: {failure.Message}";
        }
    }

    /// <summary>Returns a UUID of version 4, which reveals no time.</summary>
    public Guid NewRandom()
    {
        Span<byte> bytes = stackalloc byte[16];
        parts.Entropy.Fill(bytes);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <exception cref="TableException">Invalid.</exception>
    public string Take(string? given, TableSettings settings, DateTimeOffset now)
    {
        if (string.IsNullOrEmpty(given))
        {
            return settings.IdPrefix + settings.IdStrategy switch
            {
                "snowflake" => NextSnowflake(now).ToString(CultureInfo.InvariantCulture),
                "custom" => now.UtcDateTime.ToString("yyyyMMddHHmmssfff", CultureInfo.InvariantCulture) + parts.NewId()[^12..],
                "user_provided" when !settings.IsIdGenerated => throw TableException.Invalid("This table requires an ID in every row."),
                _ => parts.NewId(),
            };
        }

        int maxLength = settings.IdMaxLength > 0 ? settings.IdMaxLength : TableLimits.IdLength;
        string pattern = settings.IdPattern;
        return given.Length > maxLength ? throw TableException.Invalid($"An ID must be at most {maxLength} characters.")
            : given.AsSpan().ContainsAnyExceptInRange(' ', '~')
                && given.EnumerateRunes().Any(rune => Rune.IsControl(rune) || rune == Rune.ReplacementChar)
                ? throw TableException.Invalid("An ID must be text without control characters.")
            : settings.IdAllowedCharacters.Length > 0 && given.AsSpan().ContainsAnyExcept(settings.IdAllowedCharacters)
                ? throw TableException.Invalid($"IDs in this table may contain only these characters: {settings.IdAllowedCharacters}")
            : pattern.Length > 0 && !(_patterns.Find(pattern) ?? _patterns.Put(pattern, Compile(pattern), PatternBytes)).IsMatch(given)
                ? throw TableException.Invalid($"IDs in this table must match the pattern {pattern}")
            : given;
    }

    /// <summary>Without backtracking, no pattern takes long on any id.</summary>
    private static Regex Compile(string pattern) => new(pattern, RegexOptions.NonBacktracking);

    /// <summary>Milliseconds, node and sequence. The node is a hash of its name, so two of many nodes can share it.</summary>
    private long NextSnowflake(DateTimeOffset now)
    {
        lock (_gate)
        {
            _tick = Math.Max(_tick + 1, (long)(now - SnowflakeEpoch).TotalMilliseconds << SequenceBits);
            return (_tick >> SequenceBits << (NodeBits + SequenceBits)) | (_node << SequenceBits) | (_tick % (1 << SequenceBits));
        }
    }
}
