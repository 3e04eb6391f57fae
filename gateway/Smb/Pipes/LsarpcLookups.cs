using Gateway.FileSystem.Security;
using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Pipes;

/// <summary>Translates SIDs and names (MS-LSAT 3.1.4): first by the server's own accounts, then by its domain.</summary>
/// <param name="policy">What a valid handle stands for.</param>
internal sealed class LsarpcLookups(IServerDirectory directory, object policy)
{
    public async ValueTask<DceFaultStatus> FindSidsAsync(PipeCall call, LsarpcOperation operation, CancellationToken cancellation)
    {
        if (!LookupSidsRequest.TryParse(call.Stub.Span, out var request)) return DceFaultStatus.BadStubData;
        if (call.Handles.Find(request.Policy) != policy) return DceFaultStatus.ContextMismatch;

        Sid[] sids = [.. request.Sids.Select(bytes => Sid.TryParse(bytes, out var sid, out _) ? sid : WellKnownSids.Nobody)];
        var named = Array.ConvertAll(sids, (await directory.GetAccountsAsync(cancellation)).Find);
        if (directory.Domain is { } joined) await joined.CompleteAsync(sids, named, cancellation);

        var domains = new ReferencedDomains();
        var results = new List<TranslatedName>(request.Sids.Count);
        var mapped = 0;
        foreach (var (sid, found) in sids.Zip(named))
        {
            if (found is not null) mapped++;

            // An unknown SID is its own name, as MS-LSAT 3.1.4.9 specifies.
            results.Add(found is null
                ? new TranslatedName(SidNameUse.Unknown, sid.ToString(), ReferencedDomains.None)
                : new TranslatedName(found.Use, found.Name, domains.Add(found.Domain, found.DomainSid.ToBytes())));
        }

        domains.Write(call.Reply);
        TranslatedName.WriteAll(call.Reply, results, extended: operation == LsarpcOperation.LookupSids2);
        return DoneLookup(call, mapped, results.Count);
    }

    public async ValueTask<DceFaultStatus> FindNamesAsync(PipeCall call, LsarpcOperation operation, CancellationToken cancellation)
    {
        if (!LookupNamesRequest.TryParse(call.Stub.Span, out var request)) return DceFaultStatus.BadStubData;
        if (call.Handles.Find(request.Policy) != policy) return DceFaultStatus.ContextMismatch;

        var named = request.Names.Select((await directory.GetAccountsAsync(cancellation)).Find).ToArray();
        if (directory.Domain is { } joined) await joined.CompleteAsync(request.Names, named, cancellation);

        var domains = new ReferencedDomains();
        var results = new List<TranslatedSid>(request.Names.Count);
        var mapped = 0;
        foreach (var found in named)
        {
            if (found is not null) mapped++;
            results.Add(found is null
                ? new TranslatedSid(SidNameUse.Unknown, null, ReferencedDomains.None)
                : new TranslatedSid(found.Use, found.Sid.ToBytes(), domains.Add(found.Domain, found.DomainSid.ToBytes())));
        }

        domains.Write(call.Reply);
        if (operation == LsarpcOperation.LookupNames3) TranslatedSid.WriteAllWhole(call.Reply, results);
        else TranslatedSid.WriteAll(call.Reply, results, extended: operation == LsarpcOperation.LookupNames2);
        return DoneLookup(call, mapped, results.Count);
    }

    private static DceFaultStatus DoneLookup(PipeCall call, int mapped, int asked)
    {
        call.Reply.WriteUInt32((uint)mapped);
        return LsarpcInterface.Done(call, mapped == asked ? NtStatus.Success : mapped > 0 ? NtStatus.SomeNotMapped : NtStatus.NoneMapped);
    }
}
