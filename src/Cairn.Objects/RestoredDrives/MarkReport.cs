using Cairn.Drives.Marks;
using Cairn.Primitives.Codecs;

namespace Cairn.Objects.RestoredDrives;

/// <summary>The request and the response with which nodes exchange the marks of their drives.</summary>
/// <param name="Current">
/// In a request, the marks to remember; a request without any asks the node to advance its marks. In a response, the marks of the
/// node's drives that did what was asked.
/// </param>
/// <param name="Remembered">The marks that the sender's drives remember. Only the first step of a round carries them.</param>
internal sealed record MarkReport(IReadOnlyList<DriveMark> Current, IReadOnlyList<DriveMark> Remembered)
{
    /// <summary>Both nodes know testimonies, so the message has the fields for them.</summary>
    public bool IsExtended { get; init; }

    /// <summary>
    /// In a request, this asks for testimonies. In a response, it says that the request contradicts a drive in service.
    /// </summary>
    public bool WantsHearing { get; init; }

    /// <summary>The testimonies of the node's drives, if the request asked for them.</summary>
    public IReadOnlyList<Testimony> Testimonies { get; init; } = [];

    public static MarkReport Read(ref ByteReader reader)
    {
        MarkReport report = new(DriveMark.ReadList(ref reader), DriveMark.ReadList(ref reader));
        if (reader.IsAtEnd)
        {
            return report;
        }

        bool wantsHearing = reader.Flag();
        Testimony[] testimonies = Testimony.ReadList(ref reader);
        return report with { IsExtended = true, WantsHearing = wantsHearing, Testimonies = testimonies };
    }

    public void Write(ref ByteWriter writer)
    {
        DriveMark.WriteList(ref writer, Current);
        DriveMark.WriteList(ref writer, Remembered);
        if (IsExtended)
        {
            writer.Flag(WantsHearing);
            Testimony.WriteList(ref writer, Testimonies);
        }
    }
}
