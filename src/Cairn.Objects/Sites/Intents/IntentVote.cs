namespace Cairn.Objects.Sites.Intents;

/// <summary>What a site answers to an intent. On the wire: never renumber.</summary>
public enum IntentVote
{
    /// <summary>It keeps nothing: the intent is dated ahead of its clock, the bucket has another owner, or the bytes are gone.</summary>
    No = 0,

    /// <summary>It keeps the intent durably, or has carried it out.</summary>
    Yes = 1,

    /// <summary>It keeps another conditional write on the same basis.</summary>
    Rival = 2,
}
