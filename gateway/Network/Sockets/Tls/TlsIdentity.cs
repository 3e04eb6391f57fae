using System.Runtime.InteropServices;
using static Gateway.Network.Sockets.Tls.OpenSsl;

namespace Gateway.Network.Sockets.Tls;

/// <summary>The certificate that an RPC server presents over TLS 1.3, and the authorities that it trusts. Immutable.</summary>
internal sealed unsafe class TlsIdentity() : SafeHandle(0, ownsHandle: true)
{
    // From ssl.h, tls1.h and x509_vfy.h.
    private const int SetMode = 33;
    private const int NoAutoChain = 0x8;
    private const int SetVersionMin = 123;
    private const int Tls13 = 0x304;
    private const int Pem = 1;
    private const int VerifyPeer = 1;
    private const uint CheckRevocations = 0x4;
    private const uint PartialChain = 0x80000;
    private const int Chosen = 0;
    private const int FatalAlert = 2;

    public override bool IsInvalid => handle == 0;

    /// <param name="certificateFile">PEM: the certificate, its chain, and its key without a password.</param>
    /// <param name="authorityFile">PEM. A client may show no certificate, or one of these authorities. Null not to ask for one.</param>
    /// <param name="hasRevocations">That file has lists of revoked certificates. Then each authority needs a current one.</param>
    /// <exception cref="IOException">A file cannot be used.</exception>
    public static TlsIdentity Load(string certificateFile, string? authorityFile, bool hasRevocations)
    {
        if (!IsInstalled) throw new IOException(Missing);

        ClearErrors();
        var identity = NewContext(ServerMethod());
        try
        {
            // Clients that leave the records to their kernel fail on a session ticket.
            Require(!identity.IsInvalid && Control(identity, SetVersionMin, Tls13, 0) == 1 && SetTickets(identity, 0) == 1);
            Require(UseChain(identity, certificateFile) == 1 && UseKey(identity, certificateFile, Pem) == 1);
            Control(identity, SetMode, NoAutoChain, 0);
            SetProtocolChoice(identity, &ChooseProtocol, 0);
            if (authorityFile is null) return identity;

            Require(Trust(identity, authorityFile) == 1);
            Require(SetVerifyFlags(GetVerifyParameters(identity), PartialChain | (hasRevocations ? CheckRevocations : 0)) == 1);
            SetVerify(identity, VerifyPeer, 0);
            return identity;
        }
        catch (IOException)
        {
            identity.Dispose();
            throw;
        }
    }

    protected override bool ReleaseHandle()
    {
        FreeContext(handle);
        return true;
    }

    // Only called for a client that uses ALPN. Each name follows its length.
    [UnmanagedCallersOnly]
    private static int ChooseProtocol(nint session, byte** chosen, byte* chosenLength, byte* offered, uint length, nint argument)
    {
        for (var at = 0; at < length; at += 1 + offered[at])
        {
            if (!new ReadOnlySpan<byte>(offered + at, (int)length - at).StartsWith("\u0006sunrpc"u8)) continue;

            *chosen = offered + at + 1;
            *chosenLength = offered[at];
            return Chosen;
        }

        return FatalAlert;
    }
}
