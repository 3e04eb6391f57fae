using System.Security.Cryptography;
using System.Text;
using Gateway.Protocol.Kerberos;

namespace Gateway.Identity.Kerberos;

/// <summary>The tickets of one client, in memory and for one task. One call at a time.</summary>
/// <remarks>
/// The library makes and reads the messages, but does not send them: its own transport blocks, and has no time limit. Methods throw
/// <see cref="KerberosException"/>, and whatever <paramref name="ask"/> throws.
/// </remarks>
/// <param name="ask">Sends a request to the KDC, and returns the reply.</param>
internal sealed class TicketCache(string realm, Func<byte[], Task<byte[]>> ask) : IDisposable
{
    private readonly Krb5Context _context = new();
    private readonly string _name = $"MEMORY:{RandomNumberGenerator.GetHexString(32)}";
    private nint _cache;

    private delegate int Stepper(
        nint context, nint exchange, in Krb5Api.Bytes reply, ref Krb5Api.Bytes request, ref Krb5Api.Bytes realm, out uint flags);

    /// <summary>For the calls that may derive a key from a password.</summary>
    public static BlockingCalls Threads { get; } = new(threadsMax: 32);

    private nint Handle => _context.Handle;

    public async Task LogOnAsync(string user, string password)
    {
        var logon = BeginLogon(user);
        _context.Check(Krb5Api.SetPassword(Handle, logon, password));
        await ExchangeAsync(Krb5Api.StepLogon, logon);
    }

    /// <param name="keys">Of one principal and one version.</param>
    public async Task LogOnAsync(IReadOnlyList<KeytabEntry> keys)
    {
        using var file = new MemoryFile(Keytab.Write(keys));
        _context.Own(Krb5Api.OpenKeytab(Handle, $"FILE:{file.Path}", out var keytab), keytab, Krb5Api.CloseKeytab);
        var logon = BeginLogon(keys[0].Name);
        _context.Check(Krb5Api.SetKeytab(Handle, logon, keytab));
        await ExchangeAsync(Krb5Api.StepLogon, logon);
    }

    /// <summary>After a logon: gets a ticket, and returns a credential that has it.</summary>
    /// <param name="server">With its realm.</param>
    public async Task<GssCredential> GetAsync(string server)
    {
        // krb5_creds has 15 words, and begins with magic, client and server.
        var wanted = new nint[32];
        wanted[1] = _context.Own(Krb5Api.GetOwner(Handle, _cache, out var client), client, Krb5Api.FreeName);
        wanted[2] = _context.Parse(server);
        _context.Own(Krb5Api.BeginTicket(Handle, _cache, wanted, 0, out var ticket), ticket, Krb5Api.FreeTicket);
        await ExchangeAsync(Krb5Api.StepTicket, ticket);
        return GssCredential.OfTickets(_name);
    }

    /// <summary>After a logon: returns the token that a client would send to a service, or null if the KDC does not know it.</summary>
    public async Task<byte[]?> FindTokenAsync(string service)
    {
        try
        {
            using var credential = await GetAsync($"{service}@{realm}");
            using var context = new GssContext();
            return context.Initiate(credential, $"{service}@{realm}");
        }
        catch (KerberosException error) when (error.Error == KerberosException.UnknownServer)
        {
            return null;
        }
    }

    public void Dispose() => _context.Dispose();

    private nint BeginLogon(string client)
    {
        if (_cache == 0) _cache = _context.Own(Krb5Api.OpenCache(Handle, _name, out var cache), cache, Krb5Api.DestroyCache);
        _context.Own(Krb5Api.CreateOptions(Handle, out var options), options, Krb5Api.FreeOptions);
        _context.Check(Krb5Api.SetCache(Handle, options, _cache));
        var name = _context.Parse($"{client}@{realm}");
        return _context.Own(Krb5Api.BeginLogon(Handle, name, 0, 0, 0, options, out var logon), logon, Krb5Api.FreeLogon);
    }

    private async Task ExchangeAsync(Stepper stepper, nint exchange)
    {
        byte[] reply = [];
        while (await Threads.RunAsync(() => Step(stepper, exchange, reply)) is { } request) reply = await ask(request);
    }

    private unsafe byte[]? Step(Stepper stepper, nint exchange, byte[] reply)
    {
        const uint Continues = 1;
        Krb5Api.Bytes request = default, target = default;
        try
        {
            fixed (byte* input = reply)
            {
                _context.Check(stepper(Handle, exchange, new(0, reply.Length, (nint)input), ref request, ref target, out var flags));
                if ((flags & Continues) == 0) return null;
            }

            return Encoding.UTF8.GetString(target.ToArray()).Equals(realm, StringComparison.OrdinalIgnoreCase)
                ? request.ToArray()
                : throw new KerberosException(KerberosException.UnknownServer, "the KDC refers to another realm");
        }
        finally
        {
            Krb5Api.FreeBytes(Handle, ref request);
            Krb5Api.FreeBytes(Handle, ref target);
        }
    }
}
