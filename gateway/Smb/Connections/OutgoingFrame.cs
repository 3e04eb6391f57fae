namespace Gateway.Smb.Connections;

/// <summary>A frame that is ready to be sent, and the owner of its memory.</summary>
/// <param name="Bytes">The whole frame, including its length prefix.</param>
/// <param name="Request">The request that it answers, which ends once the frame is sent; null for other messages.</param>
/// <param name="Rented">Returned to the pool once the frame is sent.</param>
internal readonly record struct OutgoingFrame(ArraySegment<byte> Bytes, SmbRequest? Request, byte[]? Rented);
