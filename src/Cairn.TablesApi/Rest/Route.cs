using Cairn.TablesApi.Access;

namespace Cairn.TablesApi.Rest;

/// <summary>One method and path of the REST API.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">Behind the prefix. {name} stands for one segment, and a last {path} for all that follow.</param>
/// <param name="Operation">Decides which right it needs.</param>
/// <param name="Summary">For the OpenAPI document.</param>
/// <param name="Handler">Answers, or throws.</param>
internal sealed record Route(string Method, string Path, Operation Operation, string Summary, Func<RestCall, Task> Handler)
{
    private readonly string[] _steps = Path.Split('/');

    /// <summary>The type of the request's document; null if it has none.</summary>
    public Type? Takes { get; init; }

    public Type? Gives { get; init; }

    /// <summary>The names of its parameters in the query.</summary>
    public IReadOnlyList<string> Parameters { get; init; } = [];

    /// <summary>The path as metrics show it.</summary>
    public string Label { get; } = "/" + Path;

    /// <returns>The decoded values of the placeholders; null if the path is another one.</returns>
    public string[]? Match(string[] segments)
    {
        if (_steps[^1] == "{path}" ? segments.Length < _steps.Length : segments.Length != _steps.Length)
        {
            return null;
        }

        List<string>? values = null;
        for (int index = 0; index < segments.Length; index++)
        {
            string step = _steps[Math.Min(index, _steps.Length - 1)];
            if (step[0] == '{' && segments[index].Length > 0)
            {
                (values ??= []).Add(Uri.UnescapeDataString(segments[index]));
            }
            else if (step != segments[index])
            {
                return null;
            }
        }

        return values is null ? [] : [.. values];
    }
}
