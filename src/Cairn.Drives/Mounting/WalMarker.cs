using System.Text;
using Cairn.Drives.Format;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>What the marker file in the folder of a write-ahead log holds.</summary>
/// <param name="Copies">The marker and its checked copy.</param>
internal sealed record WalMarker(DocumentCopies Copies)
{
    public const string FileName = "cairn-log";

    private const string Heading = "The log of a Cairn drive. Do not remove.\n";

    public bool Exists => Copies.Content is not null;

    /// <summary>The readable tokens of both files. The token is empty in the marker of a release without tokens.</summary>
    public string[] Tokens => [.. new[] { Copies.Checked, Copies.Plain }.Select(FindToken).OfType<string>()];

    public static byte[] Encode(string token) => Encoding.UTF8.GetBytes($"{Heading}{token}\n");

    /// <exception cref="DriveIoException">The folder could not be checked.</exception>
    public static async ValueTask<WalMarker> ReadAsync(OsDriveFiles folder, DriveId? owner) =>
        new(await CheckedDocuments.ReadAsync(folder, FileName, owner, CancellationToken.None));

    /// <summary>Whether the marker has the token. Tokens are random, so one that differs in a single digit is the same.</summary>
    public bool Has(string token) =>
        Tokens.Any(found => found.Length == token.Length && found.Zip(token).Count(pair => pair.First != pair.Second) <= 1);

    private static string? FindToken(byte[]? content)
    {
        string text = Encoding.UTF8.GetString(content ?? []);
        return text == Heading ? "" : text.Split('\n').FirstOrDefault(WalPlace.IsToken);
    }
}
