using Cairn.Objects.Encryption;
using Cairn.Objects.Salvage;
using Cairn.Security.Keys;

namespace Cairn.Server.Salvage;

/// <summary>Reads the keys for a salvage. Its messages never quote the content of a file.</summary>
internal static class SalvageKeyFiles
{
    /// <param name="masterFiles">Files in the format of a node's key file.</param>
    /// <param name="masterKey">One more line of such a file, or null.</param>
    /// <param name="customerFiles">Files with one Base64 key in each line.</param>
    /// <exception cref="InvalidDataException">A file cannot be read, or a key is malformed.</exception>
    public static SalvageKeys Read(
        IEnumerable<string> masterFiles, string? masterKey, IEnumerable<string> customerFiles)
    {
        MasterKey[] masters =
        [
            .. masterFiles.SelectMany(file => Load(file, () => MasterKeyText.Parse(File.ReadAllText(file)))),
            .. masterKey is null ? [] : Load("the environment", () => MasterKeyText.Parse(masterKey)),
        ];
        return new SalvageKeys(
            (wrapped, place) => masters.OrderBy(key => key.Description.Name != wrapped.MasterKey)
                .Select(key => key.Unwrap(wrapped.Box.Span, place)).OfType<byte[]>().FirstOrDefault(),
            [.. customerFiles.SelectMany(file => Load(file, () => ReadCustomerKeys(file)))]);
    }

    private static T Load<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InvalidDataException($"The keys in {source} cannot be read: {failure.Message}", failure);
        }
    }

    private static List<CustomerKey> ReadCustomerKeys(string file)
    {
        List<CustomerKey> keys = [];
        byte[] key = new byte[CustomerKey.Size];
        foreach (string line in File.ReadLines(file).Where(line => !string.IsNullOrWhiteSpace(line)))
        {
            if (!Convert.TryFromBase64String(line, key, out int length) || length != key.Length)
            {
                throw new InvalidDataException($"each line must be a key of {key.Length} bytes in Base64");
            }

            keys.Add(new CustomerKey(key));
        }

        return keys;
    }
}
