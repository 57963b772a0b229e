using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Cairn.Security.Identities.Changes;

/// <summary>The creators of an access key, in a form whose size does not grow with the number of rotations.</summary>
/// <remarks>
/// Method: the oldest and the newest creators are listed by name. All others are in a Bloom filter, which never misses
/// a name. The filter is an entry of the list, so that earlier releases and other sites pass it on.
/// Invariants: no result depends on the order of the entries, because sites sort and combine them in a conflict.
/// A new list stays below <see cref="TruncatedLength"/>.
/// See: docs/formats/identities.md.
/// </remarks>
internal sealed class CreatorList
{
    /// <summary>Release 0.4.0 passes on only this many entries, so a list of this length may lack creators.</summary>
    public const int TruncatedLength = 32;

    private const string GapEntry = "/gap";
    private const string FilterPrefix = "/filter/";
    private const int NewestNames = 4;
    private const int OldestNames = TruncatedLength - NewestNames - 3;

    /// <summary>The filter wrongly has 0.1 % of all other names after 400 rotations, and 2 % after 1,000.</summary>
    private const int FilterBytes = 1024;

    private const int BitsPerName = 4;

    private readonly byte[] _filter = [];

    public CreatorList(IReadOnlyList<string>? entries)
    {
        HasGap = entries?.Count >= TruncatedLength;
        foreach (string entry in entries ?? [])
        {
            if (entry.StartsWith(FilterPrefix, StringComparison.Ordinal))
            {
                byte[] other = Convert.FromBase64String(entry[FilterPrefix.Length..]);
                _filter = _filter.Length == 0 ? other : [.. _filter.Zip(other, (one, two) => (byte)(one | two))];
            }
            else if (entry == GapEntry)
            {
                HasGap = true;
            }
            else
            {
                Names.Add(entry);
            }
        }
    }

    public List<string> Names { get; } = [];

    /// <summary>Release 0.4.0 may have dropped some creators of this key.</summary>
    public bool HasGap { get; }

    /// <summary>Whether a source is among the names or in the filter.</summary>
    public bool MayContain(string source) => Names.Contains(source)
        || (_filter.Length > 0 && ComputeBits(source).All(bit => (_filter[bit / 8] & (1 << (bit % 8))) != 0));

    /// <summary>Returns the entries of a key that has these creators and some newer ones.</summary>
    public string[] Extend(IEnumerable<string> newer)
    {
        string[] names = [.. Names.Union(newer)];
        string[] hashed = [.. names.Skip(OldestNames).SkipLast(NewestNames)];
        List<string> entries = HasGap ? [GapEntry] : [];
        if (hashed.Length > 0 || _filter.Length > 0)
        {
            byte[] filter = new byte[FilterBytes];
            _filter.CopyTo(filter, 0);
            foreach (int bit in hashed.SelectMany(ComputeBits))
            {
                filter[bit / 8] |= (byte)(1 << (bit % 8));
            }

            entries.Add(FilterPrefix + Convert.ToBase64String(filter));
        }

        return [.. entries, .. names.Except(hashed)];
    }

    private static IEnumerable<int> ComputeBits(string source)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(source));
        return Enumerable.Range(0, BitsPerName).Select(
            index => BinaryPrimitives.ReadUInt16LittleEndian(hash.AsSpan(index * sizeof(ushort))) % (FilterBytes * 8));
    }
}
