namespace Gateway.FileSystem.Opens.Leased;

/// <summary>Knows the clients that have <see cref="LeasedState"/>, and when it has heard from them. Thread-safe.</summary>
internal interface ILeaseKeeper
{
    /// <summary>True if the client has lost its right to exclude others.</summary>
    bool IsSilent(ulong client);

    /// <summary>True if it has been silent for so long that nothing of it is kept.</summary>
    bool IsAbandoned(ulong client);

    /// <summary>Ends the sessions of a silent client durably, so that it learns of its loss. False if its state must stay.</summary>
    ValueTask<bool> TryEndAsync(ulong client);

    /// <summary>A lock of the file was released. Must not block.</summary>
    void Notify(LeasedState wait);
}
