using Gateway.Protocol.Rquota;
using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Tests.Rquota;

public sealed class RquotaTests
{
    [TestCase(1u, "000000022f610000" + "000003e8", RquotaType.User)]
    [TestCase(2u, "000000022f610000" + "00000001" + "000003e8", RquotaType.Group)]
    public void Arguments_are_read_only_when_they_are_whole(uint version, string hex, RquotaType type)
    {
        var bytes = Convert.FromHexString(hex);
        Assert.That(GetQuotaArgs.TryParse(bytes, version, out var args));
        Assert.That((args.Path.SequenceEqual("/a"u8), args.Type, args.Id), Is.EqualTo((true, type, 1000u)));
        for (var length = 0; length < bytes.Length; length++) Assert.That(GetQuotaArgs.TryParse(bytes.AsSpan(0, length), version, out _), Is.False);
    }

    [TestCase(RquotaStatus.NoQuota, "00000002")]
    [TestCase(RquotaStatus.Ok, "000000010000040000000001" + "000000010000000200000003" + "000000050000000600000007" + "00000004ffffffff")]
    public void A_result_has_the_order_of_the_specification(RquotaStatus status, string hex)
    {
        using var writer = new XdrWriter();
        new GetQuotaResult(status, 1024, new(1, 2, 3, 4), new(5, 6, 7, -1)).Write(writer);
        Assert.That(Convert.ToHexStringLower(writer.WrittenSpan), Is.EqualTo(hex));
    }
}
