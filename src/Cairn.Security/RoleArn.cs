namespace Cairn.Security;

/// <summary>The full name of a role, such as arn:aws:iam::000000000000:role/backup.</summary>
public sealed record RoleArn(Account Account, string Name)
{
    /// <summary>Returns null if the text is not the ARN of a role.</summary>
    public static RoleArn? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Split(':', 6) is ["arn", _, "iam", "", var account, var resource]
            && Account.IsId(account)
            && resource.Split('/', 2) is ["role", var name])
        {
            return new RoleArn(Account.Of(account), name);
        }

        return null;
    }

    public override string ToString() => $"arn:aws:iam::{Account.Id}:role/{Name}";
}
