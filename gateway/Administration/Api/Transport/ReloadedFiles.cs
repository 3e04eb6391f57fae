using System.Security.Cryptography;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Api.Transport;

/// <summary>A configured certificate, loaded again when its files change. The last usable one stays in use. Any thread.</summary>
internal sealed class ReloadedFiles<T>
    where T : class
{
    private readonly Lock _gate = new();
    private readonly string _file;
    private readonly string _keyFile;
    private readonly Func<T> _load;
    private readonly ILogger _logger;
    private (DateTime, DateTime) _times;
    private volatile T _loaded;

    /// <param name="option">The setting that names the file.</param>
    /// <exception cref="StartException">The files cannot be used.</exception>
    public ReloadedFiles(string option, string file, string? keyFile, Func<T> load, ILogger logger)
    {
        (_file, _keyFile, _load, _logger) = (file, keyFile ?? file, load, logger);
        try
        {
            NoteTimes();
            _loaded = load();
        }
        catch (Exception error) when (IsUnusable(error))
        {
            throw new StartException($"{option} {file} cannot be used: {error.Message}", error);
        }
    }

    public T Current
    {
        get
        {
            try
            {
                if (NoteTimes()) _loaded = _load();
            }
            catch (Exception error) when (IsUnusable(error))
            {
                ConsoleCertificates.LogUnusable(_logger, _file, error.Message);
            }

            return _loaded;
        }
    }

    private static bool IsUnusable(Exception error) =>
        error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;

    // Programs that renew certificates often keep a link to the newest file.
    private static DateTime TimeOf(string file)
    {
        var found = new FileInfo(file);
        return (found.LinkTarget is null ? found : found.ResolveLinkTarget(returnFinalTarget: true)!).LastWriteTimeUtc;
    }

    /// <summary>True if they have changed.</summary>
    private bool NoteTimes()
    {
        var times = (TimeOf(_file), TimeOf(_keyFile));
        lock (_gate)
        {
            (times, _times) = (_times, times);
            return times != _times;
        }
    }
}
