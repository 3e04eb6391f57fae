using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs4;

namespace Gateway.Nfs.V4;

/// <summary>Translates between the terms of the file system and those of NFS version 4.</summary>
internal static class Nfs4Translation
{
    private static readonly Dictionary<FileStatus, Nfs4Status> Errors = new()
    {
        [FileStatus.NotPermitted] = Nfs4Status.NotOwner,
        [FileStatus.NoEntry] = Nfs4Status.NoEntry,
        [FileStatus.InputOutput] = Nfs4Status.IO,
        [FileStatus.VersionDropped] = Nfs4Status.IO,
        [FileStatus.AccessDenied] = Nfs4Status.Access,
        [FileStatus.Exists] = Nfs4Status.Exists,
        [FileStatus.NotDirectory] = Nfs4Status.NotDirectory,
        [FileStatus.IsDirectory] = Nfs4Status.IsDirectory,
        [FileStatus.ReadOnly] = Nfs4Status.ReadOnly,
        [FileStatus.InvalidArgument] = Nfs4Status.Invalid,
        [FileStatus.FileTooBig] = Nfs4Status.FileTooBig,
        [FileStatus.NoSpace] = Nfs4Status.NoSpace,
        [FileStatus.TooManyLinks] = Nfs4Status.TooManyLinks,
        [FileStatus.NameTooLong] = Nfs4Status.NameTooLong,
        [FileStatus.NotEmpty] = Nfs4Status.NotEmpty,
        [FileStatus.Stale] = Nfs4Status.Stale,
        [FileStatus.BadHandle] = Nfs4Status.BadHandle,
        [FileStatus.BadCookie] = Nfs4Status.BadCookie,
        [FileStatus.BadType] = Nfs4Status.BadType,
        [FileStatus.Unavailable] = Nfs4Status.Delay,
        [FileStatus.LockConflict] = Nfs4Status.Delay,
        [FileStatus.SharingViolation] = Nfs4Status.ShareDenied,
        [FileStatus.LockLimit] = Nfs4Status.NoSpace,
        [FileStatus.TooManyOpens] = Nfs4Status.NoSpace,
        [FileStatus.QuotaExceeded] = Nfs4Status.QuotaExceeded,
        [FileStatus.ExtendedAttributesTooLarge] = Nfs4Status.ExtendedAttributeTooBig,
        [FileStatus.CrossDevice] = Nfs4Status.CrossDevice,
    };

    extension(FileStatus status)
    {
        public Nfs4Status ToNfs4() => status == FileStatus.Ok ? Nfs4Status.Ok : Errors.GetValueOrDefault(status, Nfs4Status.ServerFault);

        /// <summary>For an operation that needs a regular file: says what else the inode is.</summary>
        public Nfs4Status ToNfs4OfFile(InodeType? type) =>
            status == FileStatus.InvalidArgument && type is { } known and not InodeType.File ? known.RequireFile() : status.ToNfs4();

        /// <summary>For a lookup: says if the directory is a symbolic link.</summary>
        public Nfs4Status ToNfs4OfDirectory(InodeType? type) =>
            status == FileStatus.NotDirectory && type == InodeType.SymbolicLink ? Nfs4Status.SymbolicLink : status.ToNfs4();
    }

    extension(InodeType type)
    {
        public Nfs4Status RequireFile() => type switch
        {
            InodeType.File => Nfs4Status.Ok,
            InodeType.Directory => Nfs4Status.IsDirectory,
            InodeType.SymbolicLink => Nfs4Status.SymbolicLink,
            _ => Nfs4Status.WrongType,
        };
    }

    extension(AdmissionOutcome outcome)
    {
        public Nfs4Status ToNfs4() => outcome switch
        {
            AdmissionOutcome.Ok => Nfs4Status.Ok,
            AdmissionOutcome.BadHandle => Nfs4Status.BadHandle,
            AdmissionOutcome.Stale => Nfs4Status.Stale,
            _ => Nfs4Status.Access,
        };
    }

    extension(Timestamp time)
    {
        public Nfs4Time ToNfs4() => new(time.Seconds, time.SubsecondNanoseconds);

        /// <summary>The change attribute of an inode with this change time.</summary>
        public ulong ToChange() => (ulong)(time.Nanoseconds & ulong.MaxValue);
    }

    extension(in InodeChange change)
    {
        public Nfs4Change ToNfs4() => new(
            change is { Before: not null, After: not null }, change.Before?.ChangeTime.ToChange() ?? 0,
            change.After?.ChangeTime.ToChange() ?? 0);
    }

    /// <summary>RFC 8881 §14.5. Like version 3, it takes names that are not UTF-8.</summary>
    public static Nfs4Status CheckName(ReadOnlySpan<byte> name) =>
        name.IsEmpty ? Nfs4Status.Invalid
        : FileName.IsDot(name) || FileName.IsDotDot(name) ? Nfs4Status.BadName
        : FileName.Check(name) is var status && status == FileStatus.InvalidArgument ? Nfs4Status.BadCharacter
        : status.ToNfs4();
}
