using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Pipes;

/// <summary>The result of reading a pipe: a message or, with BUFFER_OVERFLOW, the part of it that fit.</summary>
internal readonly record struct PipeReading(NtStatus Status, int Bytes);
