using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Commands;

/// <summary>Executes an FSCTL on a file or directory.</summary>
internal delegate ValueTask<NtStatus> IoctlHandler(IoctlCall call, Open file);

/// <summary>An FSCTL in progress.</summary>
internal sealed class IoctlCall
{
    private readonly FileId _file;

    public IoctlCall(SmbRequest request, in IoctlRequest asked)
    {
        Request = request;
        Code = asked.Code;
        Input = request.Message.Slice(asked.InputOffset, asked.Input.Length);
        OutputMax = (int)asked.MaxOutputResponse;
        _file = asked.FileId;
    }

    public SmbRequest Request { get; }

    public FileControlCode Code { get; }

    /// <summary>Refers to the memory of the message.</summary>
    public ReadOnlyMemory<byte> Input { get; }

    /// <summary>The maximum output size that the client accepts.</summary>
    public int OutputMax { get; }

    /// <summary>Null for an FSCTL that is not about a file.</summary>
    public SmbOpen? Open { get; set; }

    /// <summary>Answers without output.</summary>
    public NtStatus Done()
    {
        Reserve(0);
        return NtStatus.Success;
    }

    /// <summary>Builds the response with zeroed output, for the caller to fill in.</summary>
    public Span<byte> Reserve(int outputBytes, int padding = 0)
    {
        var response = Request.Response;
        response.Reset();
        IoctlResponse.WriteHead(response.Reserve(IoctlResponse.BodyBytes + padding), Code, _file, outputBytes, padding);
        return response.Reserve(outputBytes);
    }

    /// <summary>A buffer for output whose length is passed later to <see cref="Commit"/>.</summary>
    public Memory<byte> Prepare(int outputBytesMax)
    {
        Request.Response.Reset();
        return Request.Response.GetMemory(IoctlResponse.BodyBytes + outputBytesMax)[IoctlResponse.BodyBytes..];
    }

    /// <summary>Builds the response from what was written to the buffer of <see cref="Prepare"/>.</summary>
    public void Commit(int outputBytes)
    {
        IoctlResponse.WriteHead(Request.Response.GetSpan(IoctlResponse.BodyBytes), Code, _file, outputBytes);
        Request.Response.Advance(IoctlResponse.BodyBytes + outputBytes);
    }
}
