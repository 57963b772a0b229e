namespace Cairn.UnitTests.Drives;

/// <summary>The ways in which a small file is damaged.</summary>
internal static class FileDamages
{
    public static readonly string[] Kinds = ["flip", "zero", "truncate", "delete", "replace"];

    /// <param name="path">The file.</param>
    /// <param name="kind">One of <see cref="Kinds"/>.</param>
    /// <param name="other">The older or foreign content that replaces the file.</param>
    /// <param name="random">Chooses the place.</param>
    public static void Apply(string path, string kind, byte[] other, Random random)
    {
        byte[] bytes = File.ReadAllBytes(path);
        if (kind == "delete")
        {
            File.Delete(path);
            return;
        }

        int place = random.Next(bytes.Length);
        if (kind == "flip" && bytes.Length > 0)
        {
            bytes[place] ^= (byte)(1 << random.Next(8));
        }

        File.WriteAllBytes(path, kind switch
        {
            "zero" => new byte[Math.Max(1, bytes.Length)],
            "truncate" => bytes[..place],
            "replace" => other,
            _ => bytes,
        });
    }
}
