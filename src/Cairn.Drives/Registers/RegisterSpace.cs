namespace Cairn.Drives.Registers;

/// <summary>The kinds of registers. The value is the first byte of a register key on disk: never renumber.</summary>
public enum RegisterSpace : byte
{
    /// <summary>Bucket records, named by bucket name, in bucket 0.</summary>
    Buckets = (byte)'b',

    /// <summary>Segments of the change log, named by number, in bucket 0.</summary>
    Changes = (byte)'c',

    /// <summary>Documents of the system, named by path, in bucket 0.</summary>
    Documents = (byte)'d',

    /// <summary>The last readable values of lost versions, named by object key.</summary>
    Fallbacks = (byte)'f',

    /// <summary>Objects, named by object key.</summary>
    Objects = (byte)'o',

    /// <summary>Parts of multipart uploads, named by object key, NUL, upload id, part number.</summary>
    Parts = (byte)'p',

    /// <summary>Multipart uploads, named by object key, NUL, upload id.</summary>
    Uploads = (byte)'u',
}
