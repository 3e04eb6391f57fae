namespace Gateway.Smb.Authentication;

/// <summary>One logon by a mechanism that SPNEGO can choose.</summary>
internal interface ILogonMechanism : IDisposable
{
    /// <summary>Takes the client's next token. Counts its own failures.</summary>
    ValueTask<LogonStep> AcceptAsync(byte[] token, CancellationToken cancellation);

    /// <summary>After success: checks the client's signature of its list of mechanisms.</summary>
    bool Verify(ReadOnlySpan<byte> list, ReadOnlySpan<byte> mic);

    /// <summary>After success: the server's signature of that list.</summary>
    byte[] Sign(ReadOnlySpan<byte> list);
}
