namespace Cairn.Objects.Events;

/// <summary>What the change log can tell apart.</summary>
[Flags]
public enum EventKinds
{
    None = 0,

    /// <summary>A version was written in one piece: by a put, a copy or a form.</summary>
    Put = 1,

    /// <summary>A version was made of parts.</summary>
    Completion = 2,

    Created = Put | Completion,

    /// <summary>A version is gone.</summary>
    Removal = 4,

    DeleteMarker = 8,

    Removed = Removal | DeleteMarker,
}
