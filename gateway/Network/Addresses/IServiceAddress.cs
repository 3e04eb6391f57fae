namespace Gateway.Network.Addresses;

/// <summary>
/// How clients find the gateway that serves a volume: by an address that moves with the volume, or through a hook program.
/// </summary>
/// <remarks>Any thread; one call at a time for a volume. Taking twice or releasing twice does nothing.</remarks>
internal interface IServiceAddress
{
    /// <summary>The addresses as they are known now.</summary>
    AddressPlan Plan { get; }

    /// <summary>Directs the clients of the volume to this gateway. The volume must be served already.</summary>
    /// <exception cref="StartException">The address cannot be added.</exception>
    Task TakeAsync(string volume, CancellationToken cancellation);

    /// <summary>
    /// Records the present connections to the addresses of the volume. True if there are such addresses and the next owner will reset
    /// every connection, so that this gateway may leave without notifying the clients.
    /// </summary>
    Task<bool> RecordConnectionsAsync(string volume);

    /// <summary>Stops directing clients of the volume to this gateway. Logs errors instead of throwing them.</summary>
    Task ReleaseAsync(string volume, CancellationToken cancellation);
}
