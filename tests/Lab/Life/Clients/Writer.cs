using System.Collections.Immutable;

namespace Gateway.Lab.Life.Clients;

/// <summary>Creates, overwrites, extends, renames, removes and reads files in a directory of its own, and knows what was acknowledged.</summary>
internal sealed class Writer : IDisposable
{
    private const int FilesMin = 10;
    private const int FilesMax = 30;
    private const int FileBytesMax = 400 << 10;
    private const int PauseMilliseconds = 250;

    // Files in the rows, and files in slices.
    private static readonly int[] SizesMax = [200, 4 << 10, 30 << 10, 100 << 10, 200 << 10];

    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly IDrive _drive;
    private readonly Random _random;
    private readonly Thread _thread;
    private volatile ImmutableSortedDictionary<string, byte[]> _files = ImmutableSortedDictionary.Create<string, byte[]>(StringComparer.Ordinal);
    private volatile string? _error;
    private volatile int _acknowledged;
    private int _names;

    public Writer(string directory, IDrive drive, int seed)
    {
        (Directory, _drive, _random) = (directory, drive, new Random(seed));
        _thread = new Thread(Run) { IsBackground = true, Name = $"writer {directory}" };
        _thread.Start();
    }

    public string Directory { get; }

    /// <summary>The content of each path. It is exact while the writer is held.</summary>
    public ImmutableSortedDictionary<string, byte[]> Files => _files;

    /// <summary>The paths of files without history; null while the directory is not excluded. Use it while the writer is held.</summary>
    public HashSet<string>? Excluded { get; set; }

    /// <summary>The number of its changes.</summary>
    public int Acknowledged => _acknowledged;

    /// <summary>Why it has ended; null while it works.</summary>
    public string? Error => _error;

    /// <summary>Lets it finish its call, and begin no other before <see cref="Release"/>. False if the call does not end.</summary>
    public Task<bool> HoldAsync(TimeSpan within) => _turn.WaitAsync(within);

    public void Release() => _turn.Release();

    /// <summary>Adds a file, and overwrites so much of it in small parts that it is merged and cleaned. Use it while the writer is held.</summary>
    public void WriteImage(CancellationToken stop)
    {
        const int bytes = 1 << 20, partBytesMax = 128 << 10;
        var path = NextPath();
        Write(path, [], 0, bytes, stop);
        for (var part = 0; part < 60; part++) Write(path, _files[path], _random.Next(bytes - partBytesMax), _random.Next(1, partBytesMax), stop);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _thread.Join();
        _drive.Dispose();
        _stop.Dispose();
        _turn.Dispose();
    }

    private void Run()
    {
        try
        {
            while (_error is null && !_stop.Token.WaitHandle.WaitOne(PauseMilliseconds)) TakeTurn();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The life has ended.
        }
    }

    private void TakeTurn()
    {
        _turn.Wait(_stop.Token);
        try
        {
            Step(_stop.Token);
        }
        catch (Exception error) when (error is DriveException or InvalidDataException)
        {
            _error = error.Message;
        }
        finally
        {
            _turn.Release();
        }
    }

    private void Step(CancellationToken stop)
    {
        if (_files.Count < FilesMin)
        {
            Write(NextPath(), [], 0, stop);
            return;
        }

        var (path, content) = _files.ElementAt(_random.Next(_files.Count));
        switch (_random.Next(8))
        {
            case < 3 when _files.Count < FilesMax:
                Write(NextPath(), [], 0, stop);
                break;
            case < 5:
                _drive.Remove(path, stop);
                Record(_files.Remove(path));
                break;
            case 5 when content.Length < FileBytesMax:
                Write(path, content, _random.Next(content.Length + 1), stop);
                break;
            case 6:
                var to = NextPath();
                _drive.Rename(path, to, stop);
                if (Excluded?.Remove(path) == true) Excluded.Add(to);
                Record(_files.Remove(path).Add(to, content));
                break;
            default:
                _error = Ledger.Difference(path, content, _drive.Read(path, stop));
                break;
        }
    }

    private void Write(string path, byte[] before, int offset, CancellationToken stop) =>
        Write(path, before, offset, _random.Next(100, SizesMax[_random.Next(SizesMax.Length)]), stop);

    private void Write(string path, byte[] before, int offset, int length, CancellationToken stop)
    {
        var after = new byte[Math.Max(before.Length, offset + length)];
        before.CopyTo(after, 0);
        _random.NextBytes(after.AsSpan(offset, length));
        _drive.Write(path, offset, after.AsMemory(offset, length), stop);
        if (before.Length == 0) Excluded?.Add(path);
        Record(_files.SetItem(path, after));
    }

    private void Record(ImmutableSortedDictionary<string, byte[]> files)
    {
        _files = files;
        _acknowledged++;
    }

    private string NextPath() => $"{Directory}/f{_names++}";
}
