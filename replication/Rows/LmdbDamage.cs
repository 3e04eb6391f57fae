namespace Gateway.Replication.Rows;

/// <summary>Notes that a reader has met rows or pages that are not what they must be, so that the rows are built again.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class LmdbDamage(string directory)
{
    private readonly TaskCompletionSource<LmdbException> _found = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<LmdbException> Found => _found.Task;

    /// <summary>False for the files of an earlier version, which are only read to convert them.</summary>
    public bool HasChecksums { get; set; } = true;

    /// <exception cref="LmdbException">The read has failed.</exception>
    public void CheckRead(int result, string call)
    {
        if (result == 0) return;
        var failure = Lmdb.Failure(result, call);
        throw failure.IsDamage ? Note(failure) : failure;
    }

    /// <summary>Returns the exception for the reader.</summary>
    public LmdbException Note(string problem) => Note(new LmdbException("a check", Lmdb.Corrupted, problem));

    private LmdbException Note(LmdbException failure)
    {
        // At once, in case the process ends before the rows are closed.
        _ = LmdbMark.TryRemove(directory);
        _found.TrySetResult(failure);
        return failure;
    }
}
