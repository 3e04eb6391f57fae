using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>Joins the fragments of each record in the contiguous memory of a call (RFC 5531 §11).</summary>
/// <remarks>Threading: the connection's reader.</remarks>
internal sealed class RecordAssembler(RpcContextPool contexts) : IMessageAssembler<RpcContext>
{
    /// <summary>A longer fragment gets memory only when this many of its bytes have arrived.</summary>
    private const int EarnestBytes = 64 << 10;

    private RpcContext? _record;
    private int _fragmentRest;
    private int _fragments;
    private bool _lastFragment;
    private bool _inFragment;

    public bool IsInMessage => _record is not null || _fragments > 0;

    public int Charge => _fragmentRest + (_record is null ? RpcLimits.RequestOverheadBytes : 0);

    public Span<byte> Missing =>
        _record is not null && _record.RequestFree.Length >= _fragmentRest ? _record.RequestFree[.._fragmentRest] : default;

    public void Fill(int bytes)
    {
        _record!.AdvanceRequest(bytes);
        _fragmentRest -= bytes;
    }

    /// <exception cref="ProtocolViolationException">The stream does not consist of RPC calls.</exception>
    public AssemblyStep Advance(ref ReadOnlySpan<byte> input)
    {
        while (true)
        {
            if (!_inFragment)
            {
                if (input.Length < RecordMark.Bytes) return AssemblyStep.NeedBytes;
                BeginFragment(ref input);
            }

            if (_fragmentRest > 0)
            {
                if (Missing.IsEmpty) return RoomStep(input.Length);
                if (!TakeBytes(ref input)) return AssemblyStep.NeedBytes;
            }

            _inFragment = false;
            if (!_lastFragment) continue;
            if (_record is null) throw new ProtocolViolationException("An empty record.");

            return AssemblyStep.Complete;
        }
    }

    /// <summary>Makes room for the rest of the fragment.</summary>
    public void Reserve()
    {
        var charge = Charge;
        _record ??= contexts.Rent();
        _record.RequestCharge += charge;
        _record.ReserveRequest(_fragmentRest);
    }

    public RpcContext Take()
    {
        var record = _record!;
        _record = null;
        _fragments = 0;
        return record;
    }

    /// <summary>Returns an incomplete record when the connection ends; null when there is none.</summary>
    public RpcContext? TakePartial()
    {
        var record = _record;
        _record = null;
        return record;
    }

    private AssemblyStep RoomStep(int arrived) =>
        arrived >= Math.Min(_fragmentRest, EarnestBytes) ? AssemblyStep.NeedRoom : AssemblyStep.NeedBytes;

    private void BeginFragment(ref ReadOnlySpan<byte> input)
    {
        var mark = RecordMark.Read(input);
        input = input[RecordMark.Bytes..];
        if (++_fragments > RpcLimits.FragmentsMax)
            throw new ProtocolViolationException("A record has too many fragments.");
        if (mark.FragmentBytes > RpcLimits.RecordBytesMax - (_record?.RequestBytes ?? 0))
            throw new ProtocolViolationException($"A record exceeds {RpcLimits.RecordBytesMax} bytes.");

        _fragmentRest = mark.FragmentBytes;
        _lastFragment = mark.Last;
        _inFragment = true;
    }

    private bool TakeBytes(ref ReadOnlySpan<byte> input)
    {
        var count = Math.Min(_fragmentRest, input.Length);
        input[..count].CopyTo(Missing);
        input = input[count..];
        Fill(count);
        return _fragmentRest == 0;
    }
}
