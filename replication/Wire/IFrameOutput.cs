using Gateway.Replication.Checksums;

namespace Gateway.Replication.Wire;

/// <summary>Sends the frames of one end of a link.</summary>
/// <remarks>
/// Threading: any thread may post frames. Posting may run the peer's reader on the caller's thread, so the caller must hold no lock.
/// </remarks>
public interface IFrameOutput
{
    /// <summary>
    /// True when bits may flip on the way, so that payloads need their checksum. False when payloads are passed by reference.
    /// </summary>
    bool CarriesPayloadChecksums { get; }

    /// <summary>
    /// Posts a frame after those already posted. False when the link is closed or too many bytes would wait. Then nothing was posted, and
    /// the payload still belongs to the caller.
    /// </summary>
    /// <param name="requestId">Connects request and reply.</param>
    /// <param name="message">The head of the frame.</param>
    /// <param name="payload">Lent until its lender is notified that it is no longer needed.</param>
    /// <param name="payloadCrc">The CRC-32C of the payload, if the output sends it.</param>
    bool TryPost<TMessage>(
        FrameKind kind, ulong requestId, in TMessage message, LentPayload payload = default, uint payloadCrc = 0)
        where TMessage : IWireMessage<TMessage>;

    /// <summary>Posts the reply to a request, and takes the payload over. A peer that does not read its replies loses the link.</summary>
    /// <param name="request">The kind of the request.</param>
    /// <param name="requestId">Connects request and reply.</param>
    /// <param name="reply">The head of the frame.</param>
    /// <param name="payload">Released in every case.</param>
    void Reply<TReply>(FrameKind request, ulong requestId, in TReply reply, LentPayload payload = default)
        where TReply : IWireMessage<TReply>
    {
        var crc = CarriesPayloadChecksums ? Crc32C.Compute(payload.Bytes.Span) : 0;
        if (TryPost(FrameKinds.ToReply(request), requestId, reply, payload, crc)) return;

        payload.Release();
        Fail("the peer does not read its replies");
    }

    /// <summary>Sends what was posted. Only before <see cref="RunAsync"/>.</summary>
    ValueTask FlushAsync(CancellationToken cancellation);

    /// <summary>Sends frames until it is cancelled or the link is closed. Throws an exception when the link fails.</summary>
    Task RunAsync(CancellationToken cancellation);

    /// <summary>Accepts no more frames. Those already posted are still sent.</summary>
    void Close();

    /// <summary>Accepts no more frames and ends <see cref="RunAsync"/> with an <see cref="IOException"/>. Any thread, any time.</summary>
    void Fail(string cause);
}
