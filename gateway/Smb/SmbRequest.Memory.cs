using System.Buffers.Binary;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Smb.Connections;
using Gateway.Smb.Sessions;

namespace Gateway.Smb;

// The message of a request and its elements. All of it belongs to the connection.
internal sealed partial class SmbRequest
{
    private int _start;
    private int _end;
    private int _elementStart;
    private int _elementEnd;
    private ulong _signed;
    private ulong _verified;

    public SmbRequest() => _resume = Resume;

    /// <summary>The buffer of the message.</summary>
    internal ReceivedMemory Memory { get; } = new();

    /// <summary>The bytes that the request has reserved from the budgets.</summary>
    internal int RequestCharge { get; set; }

    internal int ResponseCharge { get; set; }

    /// <summary>What it has reserved instead since it was answered with STATUS_PENDING; 0 before.</summary>
    internal int PendingCharge { get; set; }

    internal bool HoldsLargeBuffers => Memory.IsLarge || !Response.IsSmall;

    internal Span<byte> ReceiveFree => Memory.Bytes.AsSpan(_end);

    /// <summary>The whole message. For an encrypted one, it includes the transform header until decryption.</summary>
    internal Span<byte> Received => Memory.Bytes.AsSpan(_start, _end - _start);

    /// <summary>The session whose key decrypted the message.</summary>
    internal SmbSession? Opener { get; set; }

    /// <summary>Number of the current element.</summary>
    internal int ElementIndex { get; private set; }

    internal bool HasNext => _header.NextCommand != 0;

    internal bool IsElementSigned => (_signed >> ElementIndex & 1) != 0;

    /// <summary>The signature of the current element is valid.</summary>
    internal bool IsElementVerified => (_verified >> ElementIndex & 1) != 0;

    internal void Attach(SmbConnection connection) => Connection = connection;

    internal void AdvanceReceived(int count) => _end += count;

    /// <summary>Drops the transform header of a message that has been decrypted.</summary>
    internal void Unwrap(SmbSession opener)
    {
        _start += Smb2Cipher.HeaderBytes;
        Opener = opener;
        IsEncrypted = true;
    }

    /// <summary>Records whether an element was signed, and whether the signature is valid.</summary>
    internal void NoteSignature(int element, bool verified)
    {
        _signed |= 1ul << element;
        if (verified) _verified |= 1ul << element;
    }

    /// <summary>The first element becomes the current one. The chain has been checked.</summary>
    internal void BeginElements()
    {
        _elementStart = _start;
        LoadElement();
        IsCompound = HasNext;
        ElementIndex = 0;
    }

    /// <summary>Treats an SMB1 message as a NEGOTIATE with the first message id.</summary>
    internal void BeginSmb1()
    {
        _header = new Smb2Header { Command = Smb2Command.Negotiate, Credits = 1, ProcessId = Smb2Header.DefaultProcessId };
        Message = Memory.Bytes.AsMemory(_start, _end - _start);
    }

    /// <summary>The next element becomes the current one; a related one inherits session and tree.</summary>
    internal void NextElement()
    {
        var (session, tree) = (_header.SessionId, _header.TreeId);
        _elementStart = _elementEnd;
        LoadElement();
        ElementIndex++;
        ErrorData = null;
        KeepsBody = false;
        if (IsRelated)
        {
            _header.SessionId = session;
            if (!_header.IsAsync) _header.TreeId = tree;
        }
        else
        {
            ChainFile = null;
            ChainFailure = NtStatus.Success;
            Session = null!;
            Tree = null!;
        }
    }

    /// <summary>An earlier CREATE has failed, so the related elements after it fail too (MS-SMB2 3.3.5.2.7.2).</summary>
    internal NtStatus ChainFailure { get; set; }

    /// <summary>Resets the request, keeping only the small buffers.</summary>
    internal void Recycle()
    {
        Memory.Release();
        _start = _end = _elementStart = _elementEnd = 0;
        _signed = _verified = 0;
        _header = default;
        Message = default;
        Connection = null!;
        Session = null!;
        Tree = null!;
        Opener = null;
        ErrorData = null;
        _answered = null;
        IsCompound = IsEncrypted = KeepsBody = false;
        ChainFile = null;
        ChainFailure = NtStatus.Success;
        ElementIndex = 0;
        RequestCharge = ResponseCharge = PendingCharge = 0;
        Response.Restart();
        ResetPending();
        ResetRun();
    }

    private void LoadElement()
    {
        if (!Smb2Header.TryParse(Memory.Bytes.AsSpan(_elementStart, _end - _elementStart), out _header))
            throw new InvalidOperationException("A validated compound element cannot be parsed.");

        _elementEnd = _header.NextCommand == 0 ? _end : _elementStart + (int)_header.NextCommand;
        Message = Memory.Bytes.AsMemory(_elementStart, _elementEnd - _elementStart);
    }

    /// <summary>The StructureSize in the body of the current element; 0 if there is no body.</summary>
    internal int BodyStructureSize =>
        Message.Length < Smb2Header.Bytes + sizeof(ushort) ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(Body);
}
