using Cairn.Security.Policies;
using Cairn.Security.Policies.Conditions;

namespace Cairn.Admin.Identities;

/// <summary>Values of condition keys as somebody states them; their case does not count.</summary>
internal sealed class StatedContext(IReadOnlyDictionary<string, string> values) : RequestContext
{
    private readonly Dictionary<string, string> _values = values
        .DistinctBy(value => value.Key, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(value => value.Key, value => value.Value, StringComparer.OrdinalIgnoreCase);

    public override ConditionValue Find(string key, string tag) => ConditionValue.Of(_values.GetValueOrDefault(key + tag));
}
