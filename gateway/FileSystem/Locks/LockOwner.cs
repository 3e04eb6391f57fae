namespace Gateway.FileSystem.Locks;

/// <summary>
/// The holder of a lock: a client (all of whose locks are released when it restarts) and an owner within the client, for NLM the svid and
/// the owner handle. Both are opaque bytes.
/// </summary>
public sealed class LockOwner : IEquatable<LockOwner>
{
    public const int ClientBytesMax = 128;

    public const int OwnerBytesMax = 1100;

    private readonly byte[] _client;
    private readonly byte[] _owner;

    private LockOwner(LockOwner same, int clientState)
    {
        _client = same._client;
        _owner = same._owner;
        ClientState = clientState;
    }

    /// <exception cref="ArgumentException">A part is too long, or the client is empty.</exception>
    public LockOwner(ReadOnlySpan<byte> client, ReadOnlySpan<byte> owner)
    {
        if (client.Length is 0 or > ClientBytesMax)
            throw new ArgumentException("The client must have 1 to 128 bytes.", nameof(client));
        if (owner.Length > OwnerBytesMax)
            throw new ArgumentException("The owner must have at most 1100 bytes.", nameof(owner));

        _client = client.ToArray();
        _owner = owner.ToArray();
    }

    public ReadOnlySpan<byte> Client => _client;

    public ReadOnlySpan<byte> Owner => _owner;

    /// <summary>
    /// The client's NSM state number when it requested the lock; 0 when it sent none. It is not part of the owner's identity, because it
    /// may change without a restart.
    /// </summary>
    public int ClientState { get; }

    /// <summary>The same owner with another state number.</summary>
    public LockOwner In(int clientState) => clientState == ClientState ? this : new LockOwner(this, clientState);

    public bool Equals(LockOwner? other) =>
        other is not null && Client.SequenceEqual(other.Client) && Owner.SequenceEqual(other.Owner);

    public override bool Equals(object? obj) => Equals(obj as LockOwner);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(_client);
        hash.AddBytes(_owner);
        return hash.ToHashCode();
    }
}
