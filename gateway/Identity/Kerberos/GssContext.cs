using System.Runtime.InteropServices;
using System.Text;
using Gateway.Protocol.Spnego;
using static Gateway.Identity.Kerberos.GssException;

namespace Gateway.Identity.Kerberos;

/// <summary>What an accepted ticket says.</summary>
/// <param name="Principal">The client, such as <c>ann@CORP.TEST</c>.</param>
/// <param name="Logon">The logon information of the PAC; null if there is none, or its signature is wrong.</param>
/// <param name="Valid">How long the library would still accept the ticket. That includes the allowed clock skew.</param>
/// <param name="Reply">The token for the client; empty unless it asked for mutual authentication.</param>
internal sealed record GssTicket(string Principal, byte[]? Logon, DateTimeOffset End, TimeSpan Valid, byte[] Reply);

/// <summary>A Kerberos security context. Its methods throw <see cref="GssException"/>.</summary>
/// <remarks>One thread establishes it. Later calls may come from any, and are serialized as the library requires.</remarks>
internal sealed unsafe partial class GssContext() : SafeHandle(0, ownsHandle: true)
{
    private const uint ContinueNeeded = 1;

    private readonly Lock _gate = new();

    public override bool IsInvalid => handle == 0;

    /// <summary>As a server: establishes the context from a client's token. Does not use the network.</summary>
    public GssTicket Accept(ReadOnlySpan<byte> keytab, ReadOnlySpan<byte> token)
    {
        using var file = new MemoryFile(keytab);
        using var credential = GssCredential.OfKeytab(file);
        nint client = 0;
        try
        {
            fixed (byte* input = token)
            {
                var major = GssApi.Accept(
                    out var minor, ref handle, credential, new(token.Length, input), 0, out client, 0, out var output, 0, out var valid, 0);
                var reply = output.Take();
                if (major != 0) throw new GssException(major, minor) { Reply = reply };

                ThrowIfFailed(GssApi.DisplayName(out minor, client, out var name, 0), minor);
                return new GssTicket(Encoding.UTF8.GetString(name.Take()), LogonOf(client), ReadEnd(), TimeSpan.FromSeconds(valid), reply);
            }
        }
        finally
        {
            _ = GssApi.ReleaseName(out _, ref client);
        }
    }

    /// <summary>As a client: returns the token for the server. Blocks while it asks a KDC, unless the credential has the ticket.</summary>
    /// <param name="principal">The server, such as <c>ldap/dc1.corp.test@CORP.TEST</c>.</param>
    /// <param name="reply">Empty at first. A second call with the server's token authenticates the server.</param>
    public byte[] Initiate(GssCredential credential, string principal, ReadOnlySpan<byte> reply = default)
    {
        // Mutual authentication, detection of replays and gaps, confidentiality and integrity.
        const uint Flags = 0x3E;
        var name = Encoding.UTF8.GetBytes(principal);
        fixed (byte* text = name, input = reply, mechanism = SpnegoMechanisms.Kerberos)
        {
            ThrowIfFailed(GssApi.ImportName(out var minor, new(name.Length, text), 0, out var target), minor);
            var major = GssApi.Initiate(
                out minor, credential, ref handle, target, new(SpnegoMechanisms.Kerberos.Length, mechanism), Flags, 0, 0,
                new(reply.Length, input), 0, out var output, 0, 0);
            var token = output.Take();
            _ = GssApi.ReleaseName(out _, ref target);
            return major == (reply.IsEmpty ? ContinueNeeded : 0) ? token : throw new GssException(major, minor);
        }
    }

    /// <summary>The key from which SMB derives its own.</summary>
    public byte[] GetSessionKey()
    {
        // GSS_C_INQ_SSPI_SESSION_KEY
        ReadOnlySpan<byte> wanted = [.. SpnegoMechanisms.Kerberos, 5, 5];
        using var scope = _gate.EnterScope();
        fixed (byte* identifier = wanted)
        {
            ThrowIfFailed(GssApi.Inquire(out var minor, handle, new(wanted.Length, identifier), out var set), minor);
            var key = ((GssBuffer*)set->Value)->Span.ToArray();
            _ = GssApi.ReleaseBuffers(out _, ref set);
            return key;
        }
    }

    // The handle becomes 0, which later calls refuse.
    protected override bool ReleaseHandle()
    {
        lock (_gate) return GssApi.DeleteContext(out _, ref handle, 0) == 0;
    }

    private static byte[]? LogonOf(nint client)
    {
        var wanted = "urn:mspac:logon-info"u8;
        fixed (byte* text = wanted)
        {
            var more = -1;
            var major = GssApi.GetAttribute(out _, client, new(wanted.Length, text), out var signed, out _, out var value, 0, ref more);
            var logon = value.Take();
            return major == 0 && signed != 0 ? logon : null;
        }
    }

    // Only the lucid form has the end without the clock skew of krb5.conf. Its export destroys the context, so it is taken from a copy.
    private DateTimeOffset ReadEnd()
    {
        ThrowIfFailed(GssApi.ExportContext(out var minor, ref handle, out var exported), minor);
        try
        {
            using var copy = new GssContext();
            ThrowIfFailed(GssApi.ImportContext(out minor, exported, out handle), minor);
            ThrowIfFailed(GssApi.ImportContext(out minor, exported, out copy.handle), minor);
            ThrowIfFailed(GssApi.ExportLucid(out minor, ref copy.handle, 1, out var lucid), minor);

            // version, initiate, endtime
            var end = lucid[2];
            _ = GssApi.ReleaseLucid(out _, lucid);
            return DateTimeOffset.FromUnixTimeSeconds(end);
        }
        finally
        {
            exported.Release();
        }
    }
}
