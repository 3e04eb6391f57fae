namespace Gateway.FileSystem.Opens;

/// <summary>How operations through an open affect the times of its file.</summary>
public sealed class OpenTimes : IFrozenTimes
{
    private readonly Open _open;
    private volatile bool _keepsAccessTime;
    private volatile bool _keepsWriteTime;
    private volatile bool _keepsChangeTime;
    private volatile bool _hasWritten;

    internal OpenTimes(Open open) => _open = open;

    public bool KeepsAccessTime => _keepsAccessTime;

    public bool KeepsWriteTime => _keepsWriteTime;

    public bool KeepsChangeTime => _keepsChangeTime;

    private OpenedFile File => _open.Content.File;

    /// <summary>Freezes or thaws the write time, for operations through this open only (MS-FSCC 2.4.7, the values -1 and -2).</summary>
    public void KeepWriteTime(bool keeps) => _keepsWriteTime = keeps;

    /// <summary>Freezes or thaws the access time, for operations through this open only.</summary>
    public void KeepAccessTime(bool keeps) => _keepsAccessTime = keeps;

    /// <summary>Freezes or thaws the change time that SMB clients see, for operations through this open only.</summary>
    public void KeepChangeTime(bool keeps) => _keepsChangeTime = keeps;

    /// <summary>Stops holding back the write time, as after a flush or a change of attributes.</summary>
    public void ShowWriteTime() => _open.Table.ShowWriteTime(File);

    /// <summary>
    /// Call before the open is closed. If it has written, the write time is no longer held back. If its last write was long ago and is
    /// still hidden, the write time becomes the current time, as when a cache is written out on close. Further calls do nothing.
    /// </summary>
    public async ValueTask SettleWriteTimeAsync()
    {
        if (!_hasWritten) return;

        _hasWritten = false;
        var ended = new AttributeChanges { ModifyTime = TimeChange.ToServerTime };
        if (!_keepsWriteTime && _open.Table.HidesOldWrite(File))
            await _open.Tree.Attributes.SetAsync(_open.File, ended, null, _open.Caller, null, DataAccess.CheckedAtOpen);
        ShowWriteTime();
    }

    /// <summary>Freezes the same times as another open, on whose behalf this one works.</summary>
    internal void KeepAs(OpenTimes other) =>
        (_keepsAccessTime, _keepsWriteTime, _keepsChangeTime) = (other.KeepsAccessTime, other.KeepsWriteTime, other.KeepsChangeTime);

    /// <summary>Call before each write.</summary>
    internal void HoldWriteTime()
    {
        if (_keepsWriteTime) return;

        var isFirst = !_hasWritten;
        _hasWritten = true;
        _open.Table.HoldWriteTime(File, isFirst);
    }
}
