using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Nfs3;

namespace Gateway.Nfs.V3;

/// <summary>Translates between the terms of the file system and those of NFS.</summary>
internal static class Nfs3Translation
{
    extension(FileStatus status)
    {
        public Nfs3Status ToNfs3() => status switch
        {
            FileStatus.Ok => Nfs3Status.Ok,
            FileStatus.NotPermitted => Nfs3Status.NotOwner,
            FileStatus.NoEntry => Nfs3Status.NoEntry,
            FileStatus.InputOutput or FileStatus.VersionDropped => Nfs3Status.IO,
            FileStatus.AccessDenied => Nfs3Status.Access,
            FileStatus.Exists => Nfs3Status.Exists,
            FileStatus.NotDirectory => Nfs3Status.NotDirectory,
            FileStatus.IsDirectory => Nfs3Status.IsDirectory,
            FileStatus.InvalidArgument => Nfs3Status.Invalid,
            FileStatus.FileTooBig => Nfs3Status.FileTooBig,
            FileStatus.NoSpace => Nfs3Status.NoSpace,
            FileStatus.QuotaExceeded => Nfs3Status.QuotaExceeded,
            FileStatus.CrossDevice => Nfs3Status.CrossDevice,
            FileStatus.TooManyLinks => Nfs3Status.TooManyLinks,
            FileStatus.NameTooLong => Nfs3Status.NameTooLong,
            FileStatus.NotEmpty => Nfs3Status.NotEmpty,
            FileStatus.Stale => Nfs3Status.Stale,
            FileStatus.BadHandle => Nfs3Status.BadHandle,
            FileStatus.GuardMismatch => Nfs3Status.NotSynchronized,
            FileStatus.BadCookie => Nfs3Status.BadCookie,
            FileStatus.BadType => Nfs3Status.BadType,
            FileStatus.ReadOnly => Nfs3Status.ReadOnly,
            _ => status.ToNfs3Unusual(),
        };

        // ISDIR is not among the errors of READ, WRITE and COMMIT (RFC 1813 §3.3.6, §3.3.7). INVAL is, for any inode that is not a regular
        // file.
        public Nfs3Status ToNfs3OfContent() =>
            status == FileStatus.IsDirectory ? Nfs3Status.Invalid : status.ToNfs3();

        // Both mean "not now": JUKEBOX makes a client wait and retry, where an error would reach the application.
        private Nfs3Status ToNfs3Unusual() => status is FileStatus.Unavailable or FileStatus.LockConflict
            ? Nfs3Status.JukeBox
            : Nfs3Status.ServerFault;
    }

    extension(AdmissionOutcome outcome)
    {
        public Nfs3Status ToNfs3() => outcome switch
        {
            AdmissionOutcome.Ok => Nfs3Status.Ok,
            AdmissionOutcome.BadHandle => Nfs3Status.BadHandle,
            AdmissionOutcome.Stale => Nfs3Status.Stale,
            _ => Nfs3Status.Access,
        };
    }

    extension(Timestamp time)
    {
        // nfstime3 (RFC 1813 §2.6) is unsigned and ends in 2106. Other times become the nearest one that it has. If they wrapped around, a
        // time in the far future would look like one in the past.
        public Nfs3Time ToNfs3() => time.Seconds switch
        {
            < 0 => default,
            > uint.MaxValue => new(uint.MaxValue, 999_999_999),
            var seconds => new((uint)seconds, time.SubsecondNanoseconds),
        };
    }

    extension(Nfs3Time time)
    {
        public Timestamp ToTimestamp() => new(time.Seconds, time.Nanoseconds);
    }

    extension(in InodeAttributes attributes)
    {
        public Nfs3Attributes ToNfs3() => new()
        {
            Type = (Nfs3FileType)attributes.Type,
            Mode = attributes.Mode,
            LinkCount = attributes.Links,
            UserId = attributes.Uid,
            GroupId = attributes.Gid,
            Size = (ulong)attributes.Size,
            Used = (ulong)attributes.Used,
            Device = new Nfs3Device(attributes.Device.Major, attributes.Device.Minor),
            FileSystemId = attributes.FileSystemId,
            FileId = attributes.FileId,
            AccessTime = attributes.AccessTime.ToNfs3(),
            ModifyTime = attributes.ModifyTime.ToNfs3(),
            ChangeTime = attributes.ChangeTime.ToNfs3(),
        };
    }

    extension(in InodeChange change)
    {
        public Nfs3WccData ToNfs3()
        {
            Nfs3WccAttributes? before = change.Before is { } known
                ? new Nfs3WccAttributes((ulong)known.Size, known.ModifyTime.ToNfs3(), known.ChangeTime.ToNfs3())
                : null;
            return new Nfs3WccData(before, change.After?.ToNfs3());
        }
    }

    extension(in Nfs3SetAttributes wanted)
    {
        /// <summary>Returns what to change. Any status except Ok means that the attributes are invalid.</summary>
        public Nfs3Status TryToChanges(out AttributeChanges changes)
        {
            changes = default;
            if (!IsValid(wanted.AccessTime) || !IsValid(wanted.ModifyTime)) return Nfs3Status.Invalid;
            if (wanted.Size > FileSystemLimits.FileBytesMax) return Nfs3Status.FileTooBig;

            changes = new AttributeChanges
            {
                Mode = wanted.Mode,
                Uid = wanted.UserId,
                Gid = wanted.GroupId,
                Size = (long?)wanted.Size,
                AccessTime = ToTimeChange(wanted.AccessTime),
                ModifyTime = ToTimeChange(wanted.ModifyTime),
            };
            return Nfs3Status.Ok;
        }
    }

    private static bool IsValid(Nfs3SetTime time) => time.How != Nfs3TimeHow.SetToClientTime || time.Time.IsValid;

    private static TimeChange ToTimeChange(Nfs3SetTime time) => time.How switch
    {
        Nfs3TimeHow.SetToServerTime => TimeChange.ToServerTime,
        Nfs3TimeHow.SetToClientTime => TimeChange.To(time.Time.ToTimestamp()),
        _ => default,
    };
}
