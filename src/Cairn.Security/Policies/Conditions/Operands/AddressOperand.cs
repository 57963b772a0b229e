using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Conditions.Operands;

/// <summary>An address or a range of them in CIDR notation.</summary>
internal sealed class AddressOperand(IPNetwork network) : ConditionOperand
{
    /// <summary>S3 takes wider ranges for the public: see Blocking public access in its guide.</summary>
    private const int WidestPrivatePrefixV4 = 8;

    private const int WidestPrivatePrefixV6 = 32;

    public override bool IsFixed => network.PrefixLength
        >= (network.BaseAddress.GetAddressBytes().Length == 4 ? WidestPrivatePrefixV4 : WidestPrivatePrefixV6);

    public static ConditionOperand? Parse(string text, PolicyTextSyntax variables, out string? problem)
    {
        problem = "is not an IP address or range; write for example 203.0.113.7, 203.0.113.0/24 or 2001:db8::/32";
        int slash = text.IndexOf('/', StringComparison.Ordinal);
        string plain = slash < 0 ? text : text[..slash];

        // The framework also reads 10 as 0.0.0.10 and 010.0.0.1 as 8.0.0.1, which nobody means.
        if (!IPAddress.TryParse(plain, out IPAddress? address)
            || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != plain))
        {
            return null;
        }

        byte[] bytes = address.GetAddressBytes();
        int prefix = bytes.Length * 8;
        if (slash >= 0
            && (!int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out prefix)
                || prefix > bytes.Length * 8))
        {
            return null;
        }

        // 203.0.113.7/24 means the range that the address is in.
        for (int index = 0; index < bytes.Length; index++)
        {
            int kept = Math.Clamp(prefix - (index * 8), 0, 8);
            bytes[index] &= (byte)((0xFF00 >> kept) & 0xFF);
        }

        problem = null;
        return new AddressOperand(new IPNetwork(new IPAddress(bytes), prefix));
    }

    public override TextMatch Match(in ConditionValue value, int index, in AccessRequest request) =>
        Of(value.TryGetAddress(index, out IPAddress? found) && network.Contains(found));
}
