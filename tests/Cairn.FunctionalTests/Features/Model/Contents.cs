using System.Buffers.Binary;

namespace Cairn.FunctionalTests.Features.Model;

/// <summary>The bytes of all writes of a seed. Each write has a number, and other bytes than every other write.</summary>
internal sealed class Contents
{
    public const string Header = "x-amz-meta-write";

    /// <summary>Under each code of the test, an object of this size has shard files.</summary>
    public const int LargeBytes = 200_000;

    private readonly List<byte[]> _written = [];

    public byte[] this[int write] => _written[write];

    public int Add(int sizeBytes)
    {
        byte[] content = new byte[sizeBytes];
        new Random(_written.Count).NextBytes(content);
        BinaryPrimitives.WriteInt32LittleEndian(content, _written.Count);
        _written.Add(content);
        return _written.Count - 1;
    }
}
