using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Sessions;

/// <summary>A SESSION_SETUP request, in a form that can be held across an await.</summary>
internal readonly record struct SetupArguments(
    SessionSetupFlags Flags, Smb2SecurityMode SecurityMode, ulong PreviousSessionId, ReadOnlyMemory<byte> Token)
{
    public static SetupArguments Of(SmbRequest request, in SessionSetupRequest parsed)
    {
        var token = ReadOnlyMemory<byte>.Empty;
        if (!parsed.SecurityBuffer.IsEmpty && request.Message.Span.Overlaps(parsed.SecurityBuffer, out var offset))
            token = request.Message.Slice(offset, parsed.SecurityBuffer.Length);
        return new SetupArguments(parsed.Flags, parsed.SecurityMode, parsed.PreviousSessionId, token);
    }
}
