using System.Text;
using Cairn.Drives.Mounting;

namespace Cairn.Objects.Salvage;

/// <summary>An object key that at least one salvaged drive lists.</summary>
/// <remarks>Concurrency: one caller. Different keys can be read at once.</remarks>
public sealed class SalvagedKey
{
    private readonly SalvageRegister _register;
    private readonly IReadOnlySet<SalvageDrive> _listers;

    internal SalvagedKey(SalvagedBucket bucket, SalvageRegister register, IReadOnlySet<SalvageDrive> listers)
    {
        Bucket = bucket;
        Name = Encoding.UTF8.GetString(register.Key.Name.Span);
        _register = register;
        _listers = listers;
    }

    public SalvagedBucket Bucket { get; }

    public string Name { get; }

    /// <summary>Whether another key begins with this key and a slash.</summary>
    public bool HasKeysBelow { get; internal init; }

    /// <summary>Whether the listing of the versions has met damage that may hide some of them.</summary>
    public bool MayLackVersions => _register.MayLackVersions;

    /// <summary>Lists the versions and delete markers, oldest first. Call it once.</summary>
    public async IAsyncEnumerable<SalvagedVersion> ListVersionsAsync()
    {
        await _register.LoadAsync(_listers);
        string? doubt = _register.IsFallback ? "It is the last readable state before a lost write." : Bucket.Doubt;
        await foreach (JudgedValue value in _register.ListValuesAsync())
        {
            bool isDeleted = value.Standing == VersionStanding.Deleted;
            yield return new SalvagedVersion(_register, doubt is null || isDeleted ? value : value.Doubt(doubt));
        }
    }
}
