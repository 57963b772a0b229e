using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary><c>mc alias</c> and its older name, <c>mc config host</c>.</summary>
internal static class McAliases
{
    public static async Task SetAsync(McSession session)
    {
        string name = session.Operands[0].TrimEnd('/');
        if (name.Length == 0 || !char.IsAsciiLetter(name[0])
            || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'))
        {
            throw new UsageException("An alias starts with a letter, and has only letters, digits, - and _.");
        }

        string? api = session.Arguments.Find("api") ?? session.Operands.ElementAtOrDefault(4);
        if (api?.ToLowerInvariant() is not (null or "s3v4" or "s3v2"))
        {
            throw new UsageException("The API must be S3v4 or S3v2.");
        }

        ServerAlias alias = new(session.Operands[1].TrimEnd('/'), session.ReadOperand(2), session.ReadOperand(3))
        {
            PathStyle = (session.Arguments.Find("path") ?? session.Arguments.Find("lookup"))?.ToLowerInvariant() switch
            {
                null or "auto" => "auto",
                "on" or "path" => "on",
                "off" or "dns" => "off",
                _ => throw new UsageException("The path style must be auto, on or off."),
            },
        };
        S3ClientOptions server = session.GetServer(alias);

        // Scripts name the API to define an alias before its server or its user exists.
        if (api is null)
        {
            await ServerProbe.RunAsync(server, session.Token);
        }

        session.Aliases.Put(name, alias);
        session.Report.Print($"Added `{name}` successfully.", new() { ["alias"] = name, ["URL"] = alias.Url });
    }

    /// <summary>Leaves out the secret keys, because the output of a container goes to its log.</summary>
    public static Task ListAsync(McSession session)
    {
        IEnumerable<string> all = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(variable => variable.StartsWith(AliasStore.VariablePrefix, StringComparison.Ordinal))
            .Select(variable => variable[AliasStore.VariablePrefix.Length..])
            .Union(session.Aliases.Names)
            .Where(session.IsRemote);
        foreach (string name in session.Operands is [var one] ? [one.TrimEnd('/')] : all.Order().ToArray())
        {
            ServerAlias alias = session.Aliases.Get(name);
            session.Report.Print(
                [name, $"  URL       : {alias.Url}", $"  AccessKey : {alias.AccessKey}", ""],
                new() { ["alias"] = name, ["URL"] = alias.Url, ["accessKey"] = alias.AccessKey });
        }

        return Task.CompletedTask;
    }

    public static Task RemoveAsync(McSession session)
    {
        string name = session.Operands[0].TrimEnd('/');
        _ = session.Aliases.Get(name);
        session.Aliases.Remove(name);
        session.Report.Print($"Removed `{name}` successfully.", new() { ["alias"] = name });
        return Task.CompletedTask;
    }
}
