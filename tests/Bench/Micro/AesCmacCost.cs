using System.Diagnostics;
using Gateway.Protocol.Smb2.Cryptography;

namespace Gateway.Bench.Micro;

/// <summary>Measures AES-CMAC, which signs SMB 3 messages.</summary>
public sealed class AesCmacCost
{
    [Test]
    public void Speed()
    {
        var message = new byte[1 << 20];
        using var cmac = new AesCmac(new byte[16]);
        var tag = new byte[AesCmac.TagBytes];
        for (var i = 0; i < 200; i++) cmac.Compute(message, tag);

        var watch = Stopwatch.StartNew();
        for (var i = 0; i < 1000; i++) cmac.Compute(message, tag);
        TestContext.Out.WriteLine($"{1000 / watch.Elapsed.TotalSeconds * 1.048576:F0} MB/s");
    }
}
