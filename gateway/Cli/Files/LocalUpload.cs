using System.Security.Cryptography;
using Gateway.Administration.Api.Files;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Files;

/// <summary>Uploads a local file or directory. It goes on after a break, and so does the same command when it is run again.</summary>
internal sealed class LocalUpload(Invocation run, bool replaces, TimeProvider time)
{
    private const int PieceBytes = 16 << 20;
    private const int SampleBytes = 64 << 10;

    private static readonly TimeSpan BreakMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private readonly byte[] _piece = new byte[PieceBytes];
    private bool _hasReachedGateway;
    private int _failures;

    /// <exception cref="OperationException">Something was not uploaded.</exception>
    public async Task RunAsync(string local, string path)
    {
        if (!Path.Exists(local)) throw OperationException.NotFound("local file", local);

        if (Directory.Exists(local)) await SendDirectoryAsync(new DirectoryInfo(local), path);
        else await SendFileAsync(File.OpenRead(local), local, path);
        if (_failures > 0) throw OperationException.Conflict($"not everything was uploaded: {_failures} of the entries failed");
    }

    // A pipe would wait for its writer when it is opened. Like an empty file, it has no length.
    private static Stream Open(FileInfo file) => file.Length == 0 ? new MemoryStream() : file.OpenRead();

    private static bool IsBreak(Exception error) =>
        error is StartException or HttpIOException or OperationException { Code: ErrorCode.Unavailable or ErrorCode.TooManyRequests };

    private static bool ConcernsOneEntry(Exception error) => !IsBreak(error)
        && error is IOException or UnauthorizedAccessException
            or OperationException { Code: not (ErrorCode.NoSpace or ErrorCode.Unauthenticated) };

    private async Task SendDirectoryAsync(DirectoryInfo directory, string path)
    {
        try
        {
            if (path.Trim('/').Length > 0) await PatientlyAsync(() => run.SendAsync($"POST volumes/{run.Volume}/directories?path={path}"));
        }
        catch (OperationException error) when (error.Code == ErrorCode.AlreadyExists)
        {
            // The two are merged.
        }

        foreach (var entry in directory.EnumerateFileSystemInfos("*", Everything))
        {
            var below = $"{path.TrimEnd('/')}/{entry.Name}";
            try
            {
                if (entry.LinkTarget is not null) Fail($"{entry.FullName} is a symbolic link");
                else if (entry is DirectoryInfo inner) await SendDirectoryAsync(inner, below);
                else await SendFileAsync(Open((FileInfo)entry), entry.FullName, below);
            }
            catch (Exception error) when (ConcernsOneEntry(error))
            {
                Fail(error.Message);
            }
        }
    }

    private void Fail(string message)
    {
        _failures++;
        Console.Error.WriteLine($"nasgate: {PlainText.Of(message)}");
    }

    private async Task SendFileAsync(Stream opened, string local, string path)
    {
        await using var file = opened;
        if (!file.CanSeek) throw OperationException.Invalid($"{local} is not a regular file; send it as standard input");

        var (size, id) = (file.Length, await IdentifyAsync(file, File.GetLastWriteTimeUtc(local)));
        UploadState? state = null;
        while (state is not { IsComplete: true }) await PatientlyAsync(StepAsync);

        async Task StepAsync()
        {
            // After a failure, the gateway is asked how far the upload has come.
            var (known, volume) = (state, run.Volume);
            state = null;
            known ??= await run.AskAsync<UploadState>($"GET volumes/{volume}/uploads/{id}?path={path}&size={size}&replace={replaces}");
            _hasReachedGateway = true;

            // Of a complete upload, an empty piece is sent.
            var offset = known.Received;
            var count = (int)Math.Min(PieceBytes, size - offset);
            file.Position = offset;
            await file.ReadExactlyAsync(_piece.AsMemory(0, count), run.Stop);
            state = await run.AskAsync<UploadState>(
                $"PUT volumes/{volume}/uploads/{id}?path={path}&size={size}&replace={replaces}&offset={offset}",
                new MemoryStream(_piece, 0, count));
        }
    }

    /// <summary>An id that changes with the file: from its time, its beginning and its end.</summary>
    private async Task<string> IdentifyAsync(Stream file, DateTime written)
    {
        var count = (int)Math.Min(SampleBytes, file.Length);
        await file.ReadExactlyAsync(_piece.AsMemory(0, count), run.Stop);
        file.Position = file.Length - count;
        await file.ReadExactlyAsync(_piece.AsMemory(count, count), run.Stop);
        return $"{written.Ticks:x}-{Convert.ToHexStringLower(SHA256.HashData(_piece.AsSpan(0, 2 * count)))}";
    }

    private async Task PatientlyAsync(Func<Task> step)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(Pause, time, run.Stop))
        {
            try
            {
                await step();
                _hasReachedGateway = true;
                return;
            }
            catch (Exception error)
                when (IsBreak(error) && (_hasReachedGateway || error is not StartException) && time.GetElapsedTime(began) < BreakMax)
            {
                // A gateway restarts, or another one takes over.
            }
        }
    }
}
