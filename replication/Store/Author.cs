namespace Gateway.Replication.Store;

/// <summary>Who makes a change: an account on a computer, over a protocol. The default is nobody in particular.</summary>
/// <param name="Id">A hash of the other fields, and at least <see cref="IdMin"/>.</param>
/// <param name="Protocol">Empty for the server itself.</param>
/// <param name="Account">Null if the protocol knows only a uid.</param>
/// <param name="Computer">The address of the client.</param>
public readonly record struct Author(ulong Id, string Protocol, string? Account, uint Uid, string Computer)
{
    /// <summary>Rows that hold an author use lower numbers for other purposes.</summary>
    public const ulong IdMin = 1UL << 63;

    public override string ToString() =>
        string.IsNullOrEmpty(Protocol) ? "the server" : $"{Account ?? $"uid {Uid}"} at {Computer} over {Protocol}";
}
