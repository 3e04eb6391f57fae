using System.Runtime.CompilerServices;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Claims;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V4.Files;

/// <summary>LOOKUP, LOOKUPP, SECINFO and SECINFO_NO_NAME: RFC 8881 §18.13, §18.14, §18.29 and §18.45.</summary>
internal static class PathOperations
{
    /// <summary>1.2.840.113554.1.2.2, without its tag and length: Linux compares these bytes.</summary>
    private static ReadOnlySpan<byte> Kerberos => [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x12, 0x01, 0x02, 0x02];

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<Nfs4Status> LookupAsync(Compound compound)
    {
        var (status, found) = await FindAsync(compound, compound.Input.ReadOpaque());
        return status == Nfs4Status.Ok ? MoveTo(compound, found) : status;
    }

    public static async ValueTask<Nfs4Status> LookupParentAsync(Compound compound)
    {
        var (status, found) = await FindParentAsync(compound);
        return status == Nfs4Status.Ok ? MoveTo(compound, found) : status;
    }

    // A caller that is too weak for the directory does not learn which names it has.
    public static async ValueTask<Nfs4Status> SecInfoAsync(Compound compound)
    {
        var name = compound.Input.ReadOpaque();
        var (status, found) = compound.Current.Unmet is null ? await FindAsync(compound, name) : (Nfs4Status.Ok, compound.Current);
        return AnswerFlavors(compound, status, found);
    }

    public static async ValueTask<Nfs4Status> SecInfoNoNameAsync(Compound compound)
    {
        var isOfParent = compound.Input.ReadBoolean() && compound.Current.Unmet is null;
        var (status, found) = isOfParent ? await FindParentAsync(compound) : (Nfs4Status.Ok, compound.Current);
        return AnswerFlavors(compound, status, found);
    }

    /// <summary>Looks a name up in the current directory.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<(Nfs4Status Status, Place Found)> FindAsync(Compound compound, ReadOnlyMemory<byte> name)
    {
        if (Nfs4Translation.CheckName(name.Span) is var refusal and not Nfs4Status.Ok) return (refusal, default);
        if (compound.Current.Pseudo is { } pseudo) return await FindBelowAsync(compound, pseudo, name);
        return Junctions.MayExist(compound) ? await FindOrCrossAsync(compound, name) : await FindInExportAsync(compound, name);
    }

    /// <summary>The root of an export, or a directory below it, as MOUNT finds it.</summary>
    public static async ValueTask<(Nfs4Status Status, Place Found)> EnterAsync(Compound compound, Export export, params byte[][] names)
    {
        var (status, tree, inode) = await ExportWalk.FindAsync(export, names);
        return status == FileStatus.Ok
            ? (compound.Enter(export.HandleOf(tree, inode).Span, out var root), root)
            : (status.ToNfs4(), default);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private static async ValueTask<(Nfs4Status Status, Place Found)> FindInExportAsync(Compound compound, ReadOnlyMemory<byte> name)
    {
        var found = await compound.Current.At.LookupAsync(compound.Current.Inode, name.Span, compound.Call.Aborted);
        return found.Status == FileStatus.Ok
            ? (Nfs4Status.Ok, compound.PlaceOf(found.Attributes))
            : (found.Status.ToNfs4OfDirectory(found.Directory?.Type), default);
    }

    // On the way to an inner export, a pseudo directory stands in for one that the outer export lacks.
    private static async ValueTask<(Nfs4Status, Place)> FindOrCrossAsync(Compound compound, ReadOnlyMemory<byte> name)
    {
        var (status, junctions) = await Junctions.FindAsync(compound, child => name.Span.SequenceEqual(child.Path[^1]));
        if (status != Nfs4Status.Ok) return (status, default);
        if (junctions is not [var junction, ..]) return await FindInExportAsync(compound, name);

        var isExport = junction.IsExportFor(compound.Call.Peer);
        return !isExport && await FindInExportAsync(compound, name) is { Status: not Nfs4Status.NoEntry } real
            ? real
            : await FindBelowAsync(compound, junction.Parent!, name);
    }

    private static Nfs4Status MoveTo(Compound compound, in Place found)
    {
        if (found.Unmet is { } unmet) return compound.RefuseWeak(unmet);
        compound.Current = found;
        return found.IsNone ? Nfs4Status.Access : Nfs4Status.Ok;
    }

    private static async ValueTask<(Nfs4Status, Place)> FindBelowAsync(Compound compound, PseudoDirectory pseudo, ReadOnlyMemory<byte> name)
    {
        var (call, isRefused, export) = (compound.Call, false, (Export?)null);
        if (pseudo.Find(name.Span, call.Peer) is { } child)
        {
            var place = compound.PlaceOf(child);
            if (place.Referral is not null || !child.IsExportFor(call.Peer)) return (Nfs4Status.Ok, place);
            export = compound.Exports.Find(call, child.Path, out isRefused) is { } found && found.PathNames.Count == child.Path.Count
                ? found
                : null;
        }
        else if (pseudo.ClaimsOf is { } volume && Encoding.UTF8.GetString(name.Span) is var claim && ClaimName.IsValid(claim))
        {
            export = compound.Exports.FindClaim(call, volume, claim, out isRefused);
        }

        return export is null ? (isRefused ? Nfs4Status.Access : Nfs4Status.NoEntry, default) : await EnterAsync(compound, export);
    }

    // At the top of an export, ".." is the directory itself. A claim has no way up, because that is the way to the other claims.
    private static async ValueTask<(Nfs4Status Status, Place Found)> FindParentAsync(Compound compound)
    {
        var current = compound.Current;
        var above = current.Pseudo?.Parent;
        if (current.IsInVolume)
        {
            var found = await current.At.LookupAsync(current.Inode, ".."u8, compound.Call.Aborted);
            if (found.Status != FileStatus.Ok) return (found.Status.ToNfs4OfDirectory(found.Directory?.Type), default);
            if (compound.PlaceOf(found.Attributes) is var parent && parent.Handle != current.Handle) return (Nfs4Status.Ok, parent);
            above = current.At.Export?.Place?.Parent;
        }

        return above is null ? (Nfs4Status.NoEntry, default) : await Junctions.EnterAsync(compound, above);
    }

    // Unlike a lookup, they have no error for a symbolic link (RFC 8881 §15.2).
    private static Nfs4Status AnswerFlavors(Compound compound, Nfs4Status status, in Place found) =>
        status == Nfs4Status.Ok ? WriteFlavors(compound, found) : status == Nfs4Status.SymbolicLink ? Nfs4Status.NotDirectory : status;

    // Both operations consume the current handle (RFC 8881 §2.6.3.1.1.8).
    private static Nfs4Status WriteFlavors(Compound compound, in Place place)
    {
        var protection = place.Pseudo?.FlavorsFor(compound.Call.Peer) ?? (place.IsInVolume ? place.At.Export : place.Unmet)?.Protection;
        var (flavors, output) = ((protection ?? ExportProtection.None).ListNumbers(), compound.Output);
        output.WriteInt32(flavors.Length);
        foreach (var flavor in flavors)
        {
            var isKerberos = flavor >= (uint)RpcAuthFlavor.Krb5;
            output.WriteUInt32(isKerberos ? (uint)RpcAuthFlavor.Gss : flavor);
            if (!isKerberos) continue;
            output.WriteOpaque(Kerberos);
            output.WriteUInt32(0);
            output.WriteUInt32((uint)RpcGssProtection.None + flavor - (uint)RpcAuthFlavor.Krb5);
        }

        compound.Current = default;
        return Nfs4Status.Ok;
    }
}
