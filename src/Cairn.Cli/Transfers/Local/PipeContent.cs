using Cairn.Provisioning.Files;

namespace Cairn.Cli.Transfers.Local;

/// <summary>Reads a stream of unknown length, such as standard input.</summary>
internal sealed class PipeContent(Stream input) : ContentReader
{
    public long ReadBytes { get; private set; }

    public override async ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        // A read from standard input cannot be canceled, so it is abandoned instead.
        int length = await Task.Run(() => input.ReadAtLeast(buffer.Span, buffer.Length, throwOnEndOfStream: false), cancellationToken)
            .WaitAsync(cancellationToken);
        ReadBytes += length;
        if (length < buffer.Length)
        {
            // Ctrl+C also ends the program that writes to the pipe. The signal gets time to arrive, or a truncated object could be stored.
            await Task.Delay(TimeSpan.FromMilliseconds(50), cancellationToken);
        }

        return length;
    }

    public override ValueTask<Dictionary<string, string>> ReadHeadersAsync(string targetKey, CancellationToken cancellationToken) =>
        new(new Dictionary<string, string> { ["content-type"] = ContentTypes.Guess(targetKey) });

    public override void Dispose() => input.Dispose();
}
