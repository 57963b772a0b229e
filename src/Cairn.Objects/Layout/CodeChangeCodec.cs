using System.Collections;
using System.Text.Json;
using Cairn.Drives.Registers;

namespace Cairn.Objects.Layout;

/// <summary>The fields of the layout document that describe changes of the erasure code (docs/formats/layout.md).</summary>
internal static class CodeChangeCodec
{
    public static void Write(Utf8JsonWriter json, LayoutProgress progress)
    {
        json.WriteNumber("codeEpoch", progress.CodeEpoch);
        if (progress.CodeChange is not { } change)
        {
            return;
        }

        json.WriteStartObject("codeChange");
        json.WriteNumber("width", change.OldStandard.Total);
        json.WriteNumber("standardParity", change.OldStandard.ParityShards);
        json.WriteNumber("reducedRedundancyParity", change.OldReduced.ParityShards);
        json.WriteNumber("stage", (int)change.Stage);
        json.WriteNumber("since", change.Since);
        json.WriteBase64String("done", PartitionFilter.Of(change.Done).Bits.Span);
        json.WriteEndObject();
    }

    /// <exception cref="FormatException">A field is out of range.</exception>
    public static CodeChange? Read(JsonElement root)
    {
        if (!root.TryGetProperty("codeChange", out JsonElement change))
        {
            return null;
        }

        byte width = change.GetProperty("width").GetByte();
        byte standard = change.GetProperty("standardParity").GetByte();
        byte reduced = change.GetProperty("reducedRedundancyParity").GetByte();
        BitArray done = new(change.GetProperty("done").GetBytesFromBase64());
        if (done.Length != StoreLayout.PartitionCount || standard > width / 2 || reduced > width / 2)
        {
            throw new FormatException("The record of the erasure code's change is out of range.");
        }

        return new CodeChange(
            new ErasureCode((byte)(width - standard), standard),
            new ErasureCode((byte)(width - reduced), reduced),
            (CodeChangeStage)change.GetProperty("stage").GetInt32(),
            change.GetProperty("since").GetInt64())
        {
            Done = [.. Enumerable.Range(0, done.Length).Where(done.Get)],
        };
    }
}
