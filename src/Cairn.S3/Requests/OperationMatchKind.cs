namespace Cairn.S3.Requests;

/// <summary>How the search in the operation table ended.</summary>
public enum OperationMatchKind
{
    Found,

    /// <summary>The resource is known, the method is not one of its.</summary>
    WrongMethod,

    /// <summary>A sub-resource that no operation of this level has.</summary>
    UnknownSubResource,

    /// <summary>A listing of a bucket was asked of an object.</summary>
    ListingOfObject,

    /// <summary>Two sub-resources at once.</summary>
    Conflicting,
}
