using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Tests.Wire;

internal sealed class RpcGssTests : WireCaseTests<RpcGssTests>, IWireCases
{
    public static IReadOnlyList<WireCase> Cases { get; } =
    [
        new("creation", "00000001" + "00000001" + "00000000" + "00000000" + "00000000", Credential),
        new("privacy", "00000001" + "00000000" + "0000002A" + "00000003" + "000000080102030405060708", Credential),
        new("established", "000000080102030405060708" + "00000000" + "00000000" + "00000400" + "0000000360616200", Result),
        new("failed", "00000000" + "000D0000" + "00000000" + "00000000" + "00000000", Result),
    ];

    [TestCase(2, 0, 1)]
    [TestCase(1, 4, 1)]
    [TestCase(1, 0, 0)]
    [TestCase(1, 0, 4)]
    public void Other_versions_procedures_and_services_are_refused(int version, int procedure, int service) =>
        Assert.That(RpcGssCredential.TryParse(Convert.FromHexString($"{version:X8}{procedure:X8}00000001{service:X8}00000000"), out _), Is.False);

    private static bool Credential(ReadOnlySpan<byte> bytes, XdrWriter writer)
    {
        var isValid = RpcGssCredential.TryParse(bytes, out var credential);
        credential.Write(writer);
        return isValid;
    }

    private static bool Result(ReadOnlySpan<byte> bytes, XdrWriter writer)
    {
        var isValid = RpcGssInitRes.TryParse(bytes, out var result);
        result.Write(writer);
        return isValid;
    }
}
