namespace Cairn.S3.Forms;

/// <summary>What the policy of an upload form demands of one field.</summary>
/// <param name="Field">Its name; the case does not count.</param>
/// <param name="Value">What the field must be, or begin with.</param>
/// <param name="IsPrefix">The field only has to begin so.</param>
/// <param name="Text">The condition as the policy has it, for the refusal.</param>
internal sealed record FormCondition(string Field, string Value, bool IsPrefix, string Text)
{
    /// <summary>Whether an upload fulfils it. A field that is not there fulfils nothing.</summary>
    public bool IsMet(UploadForm form, string bucket)
    {
        if (Field.Equals("bucket", StringComparison.OrdinalIgnoreCase))
        {
            return Fits(bucket);
        }

        if (!form.Fields.TryGetValue(Field, out string? text))
        {
            return false;
        }

        // A policy can leave the name to the browser by saying ${filename} itself.
        string sent = form.WithFileName(text);
        return (!IsPrefix && text == Value)
            || (Field.Equals("content-type", StringComparison.OrdinalIgnoreCase) && IsPrefix
                ? sent.Split(',', StringSplitOptions.TrimEntries).All(Fits)
                : Fits(sent));
    }

    private bool Fits(string text) => IsPrefix ? text.StartsWith(Value, StringComparison.Ordinal) : text == Value;
}
