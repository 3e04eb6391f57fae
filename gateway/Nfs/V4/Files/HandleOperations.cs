using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4.Files;

/// <summary>GETFH, PUTFH, PUTPUBFH, PUTROOTFH, RESTOREFH and SAVEFH: RFC 8881 §18.8, §18.19 to §18.21, §18.27 and §18.28.</summary>
internal static class HandleOperations
{
    public static Nfs4Status PutRoot(Compound compound)
    {
        compound.Current = new Place(compound.Exports.PseudoRoot);
        return Nfs4Status.Ok;
    }

    public static Nfs4Status Put(Compound compound) =>
        compound.Enter(compound.Input.ReadOpaque().Span, out compound.Current) is var status and not Nfs4Status.Ok
            ? status
            : CheckWeak(compound);

    public static Nfs4Status Restore(Compound compound)
    {
        if (compound.Saved.IsNone) return Nfs4Status.NoFileHandle;
        compound.Current = compound.Saved;
        return CheckWeak(compound);
    }

    public static Nfs4Status Save(Compound compound)
    {
        compound.Saved = compound.Current;
        return Nfs4Status.Ok;
    }

    public static Nfs4Status Get(Compound compound)
    {
        compound.Output.WriteOpaque(compound.Current.Handle.Span);
        return Nfs4Status.Ok;
    }

    // RFC 8881 §2.6.3.1.1: some operations report it themselves, or are how a client asks for the flavors.
    private static Nfs4Status CheckWeak(Compound compound)
    {
        if (compound.Current.Unmet is not { } unmet) return Nfs4Status.Ok;
        var following = compound.Following;
        Nfs4Operation next;
        do next = (Nfs4Operation)following.ReadUInt32();
        while (next == Nfs4Operation.SaveFh);
        return next is Nfs4Operation.None or Nfs4Operation.Lookup or Nfs4Operation.LookupP or Nfs4Operation.Open or Nfs4Operation.SecInfo
            or Nfs4Operation.SecInfoNoName or (>= Nfs4Operation.PutFh and <= Nfs4Operation.PutRootFh) or Nfs4Operation.RestoreFh
            ? Nfs4Status.Ok
            : compound.RefuseWeak(unmet);
    }
}
