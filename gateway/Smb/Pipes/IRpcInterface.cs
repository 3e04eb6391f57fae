using Gateway.Protocol.DceRpc;

namespace Gateway.Smb.Pipes;

/// <summary>The operations behind one interface of DCE/RPC. Called by many associations at a time.</summary>
internal interface IRpcInterface
{
    DceSyntax Syntax { get; }

    /// <summary>Anonymous callers may bind it.</summary>
    bool AllowsAnonymous { get; }

    /// <summary>Executes a call. Returns <see cref="DceFaultStatus.None"/> when its reply was written.</summary>
    ValueTask<DceFaultStatus> CallAsync(PipeCall call, CancellationToken cancellation);
}
