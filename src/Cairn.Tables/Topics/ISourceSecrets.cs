namespace Cairn.Tables.Topics;

/// <summary>Encrypts and authenticates the connection settings of sources, with a key outside the bucket.</summary>
public interface ISourceSecrets
{
    /// <summary>Returns text to store, which is valid only for this owner. Null if the key is unavailable.</summary>
    ValueTask<string?> SealAsync(string owner, string secret, CancellationToken cancellationToken);

    /// <summary>Returns null if the text is not valid for this owner and key, or if the key is unavailable.</summary>
    ValueTask<string?> UnsealAsync(string owner, string box, CancellationToken cancellationToken);
}
