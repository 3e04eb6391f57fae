using Gateway.Identity.Kerberos;
using Gateway.Protocol.Ldap;

namespace Gateway.Cluster.Domain;

/// <summary>A domain controller has refused an LDAP request.</summary>
internal sealed class LdapException(LdapCode code, string text)
    : Exception($"{code} ({PlainText.Of(text[..Math.Min(text.Length, TextMax)])})")
{
    private const int TextMax = 300;

    public LdapCode Code => code;
}

/// <summary>LDAP, encrypted by Kerberos after a bind. One call at a time.</summary>
/// <remarks>After any exception but <see cref="LdapException"/>, it can only be disposed.</remarks>
internal sealed class LdapConnection(Stream stream) : IDisposable
{
    private readonly GssContext _context = new();
    private byte[] _received = [];
    private bool _isSealed;
    private int _id;

    /// <summary>RFC 4752 3.1.</summary>
    public async Task BindAsync(GssCredential credential, string server, CancellationToken cancellation)
    {
        const byte Confidentiality = 4;
        var proof = await StepAsync(_context.Initiate(credential, server));
        if (proof.IsEmpty) throw new IOException("it has not proved who it is");

        var offer = await StepAsync(_context.Initiate(credential, server, proof.Span));
        if (_context.Unwrap(offer.Span, mustBeEncrypted: false) is not [var layers, _, _, _] || (layers & Confidentiality) == 0)
            throw new IOException("it does not offer to encrypt LDAP");

        await StepAsync(_context.Wrap([Confidentiality, Frames.BytesMax >> 16, 0, 0], encrypts: false));

        // Bytes that have arrived in clear must not pass for the first encrypted response.
        (_isSealed, _received) = (true, []);

        async Task<ReadOnlyMemory<byte>> StepAsync(byte[] token) =>
            (await AskAsync(LdapRequests.Bind(++_id, token), _ => { }, cancellation)).Token;
    }

    /// <summary>Returns the first entries. References to other servers are not followed.</summary>
    public async Task<List<LdapEntry>> SearchAsync(LdapSearch search, CancellationToken cancellation)
    {
        var entries = new List<LdapEntry>();
        await AskAsync(LdapRequests.Search(++_id, search), Take, cancellation);
        return entries;

        void Take(LdapEntry entry)
        {
            if (entries.Count < search.EntriesMax) entries.Add(entry);
        }
    }

    public Task AddAsync(string entry, IEnumerable<LdapChange> attributes, CancellationToken cancellation) =>
        AskAsync(LdapRequests.Add(++_id, entry, attributes), _ => { }, cancellation);

    public Task ModifyAsync(string entry, IEnumerable<LdapChange> changes, CancellationToken cancellation) =>
        AskAsync(LdapRequests.Modify(++_id, entry, changes), _ => { }, cancellation);

    public void Dispose()
    {
        stream.Dispose();
        _context.Dispose();
    }

    private async Task<LdapResponse> AskAsync(byte[] request, Action<LdapEntry> take, CancellationToken cancellation)
    {
        await stream.WriteAsync(_isSealed ? Frames.Of(_context.Wrap(request)) : request, cancellation);
        while (true)
        {
            var response = await ReceiveAsync(cancellation);
            if (response?.Id != _id) throw new IOException("its LDAP response is invalid");
            if (response.Entry is { } entry) take(entry);
            if (response.Code is LdapCode.Success or LdapCode.SaslBindInProgress or LdapCode.SizeLimitExceeded) return response;
            if (response.Code is { } code) throw new LdapException(code, response.Text);
        }
    }

    private async Task<LdapResponse?> ReceiveAsync(CancellationToken cancellation)
    {
        int length;
        while ((length = LdapResponse.Measure(_received)) == 0)
        {
            if (_received.Length > Frames.BytesMax) return null;

            _received = [.. _received, .. await ReadAsync(cancellation)];
        }

        (var message, _received) = (_received.AsMemory(0, length), _received[length..]);
        return LdapResponse.TryParse(message);
    }

    private async Task<byte[]> ReadAsync(CancellationToken cancellation)
    {
        if (_isSealed)
            return _context.Unwrap(await Frames.ReadAsync(stream, cancellation)) ?? throw new IOException("its LDAP response was altered");

        var buffer = new byte[16 << 10];
        return buffer[..await stream.ReadAtLeastAsync(buffer, 1, cancellationToken: cancellation)];
    }
}
