using System.Buffers.Binary;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Connections;

/// <summary>Assembles each frame in the buffer of a request: a zero byte, three bytes of length, and the message (MS-SMB2 2.1).</summary>
/// <remarks>Threading: the connection's reader.</remarks>
internal sealed class FrameAssembler(SmbRequestPool requests) : IMessageAssembler<SmbRequest>
{
    /// <summary>A longer message gets memory only when this many of its bytes have arrived.</summary>
    private const int EarnestBytes = 64 << 10;

    private const int MessageBytesMin = 4;

    private SmbRequest? _request;
    private int _length;
    private int _rest;
    private bool _inFrame;

    /// <summary>The longest message that is accepted. It grows when the client has logged on.</summary>
    public int MessageBytesMax { get; set; } = SmbLimits.UnauthenticatedMessageBytesMax;

    public bool IsInMessage => _inFrame;

    public int Charge => _length + SmbLimits.MessageOverheadBytes;

    public Span<byte> Missing => _request is null ? default : _request.ReceiveFree[.._rest];

    public void Fill(int bytes)
    {
        _request!.AdvanceReceived(bytes);
        _rest -= bytes;
    }

    /// <exception cref="SmbViolationException">The stream does not consist of SMB messages.</exception>
    public AssemblyStep Advance(ref ReadOnlySpan<byte> input)
    {
        if (!_inFrame)
        {
            if (input.Length < ResponseWriter.FrameLengthBytes) return AssemblyStep.NeedBytes;
            BeginFrame(ref input);
        }

        if (_request is null)
            return input.Length >= Math.Min(_length, EarnestBytes) ? AssemblyStep.NeedRoom : AssemblyStep.NeedBytes;

        var count = Math.Min(_rest, input.Length);
        input[..count].CopyTo(Missing);
        input = input[count..];
        Fill(count);
        return _rest == 0 ? AssemblyStep.Complete : AssemblyStep.NeedBytes;
    }

    public void Reserve()
    {
        _request = requests.Rent();
        _request.RequestCharge = Charge;
        _request.Memory.Reserve(_length);
    }

    public SmbRequest Take()
    {
        var request = _request!;
        _request = null;
        _inFrame = false;
        return request;
    }

    /// <summary>Returns an incomplete message when the connection ends; null when there is none.</summary>
    public SmbRequest? TakePartial()
    {
        var request = _request;
        _request = null;
        return request;
    }

    private void BeginFrame(ref ReadOnlySpan<byte> input)
    {
        var word = BinaryPrimitives.ReadUInt32BigEndian(input);
        input = input[ResponseWriter.FrameLengthBytes..];
        if (word >> 24 != 0) throw new SmbViolationException("Not an SMB frame.");
        if (word < MessageBytesMin) throw new SmbViolationException("A frame without a message.");

        // An encrypted message is longer by its header.
        if (word > MessageBytesMax + TransformHeader.Bytes)
            throw new SmbViolationException($"A message of {word} bytes exceeds the limit of {MessageBytesMax}.");

        _length = _rest = (int)word;
        _inFrame = true;
    }
}
