namespace Cairn.Objects.Events;

/// <summary>What the change log can tell apart.</summary>
[Flags]
public enum EventKinds
{
    None = 0,

    Put = 1,

    /// <summary>A version was made of parts.</summary>
    Completion = 2,

    Copy = 16,

    /// <summary>A version was uploaded by a form.</summary>
    Post = 32,

    Created = Put | Completion | Copy | Post,

    /// <summary>A version is gone.</summary>
    Removal = 4,

    DeleteMarker = 8,

    Removed = Removal | DeleteMarker,
}
