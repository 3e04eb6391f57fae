using System.Globalization;
using Gateway.Settings;
using Microsoft.Extensions.Logging;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Extensions.Logging;

namespace Gateway.Hosting.Logging;

/// <summary>
/// The log of the process. Everything at the chosen level goes to <c>DIR/logs</c>, and where <see cref="LogOutput"/> says.
/// </summary>
internal sealed class ProcessLog : IDisposable
{
    private const int FilesKeptMax = 10;
    private const long FileBytesMax = 64 << 20;
    private const string Form = "{Timestamp:yyyy-MM-ddTHH:mm:ss.fffzzz} {Level:u3} {SourceContext} {Message:lj}{NewLine}{Exception}";

    private readonly Logger _logger;

    private ProcessLog(Logger logger)
    {
        _logger = logger;
        Factory = new SerilogLoggerFactory(logger);
    }

    public ILoggerFactory Factory { get; }

    public static ProcessLog Open(ProcessOptions options)
    {
        var directory = Path.Combine(options.DataDirectory, "logs");
        try
        {
            Directory.CreateDirectory(directory);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"cannot use the directory of --data, {options.DataDirectory}: {error.Message}", error);
        }

        var files = Unfiltered()
            .WriteTo.File(
                Path.Combine(directory, "nasgate-.log"), outputTemplate: Form, formatProvider: CultureInfo.InvariantCulture,
                fileSizeLimitBytes: FileBytesMax, rollOnFileSizeLimit: true, rollingInterval: RollingInterval.Day,
                retainedFileCountLimit: FilesKeptMax);

        // The output may be a file on the same disk.
        return new ProcessLog(Configure(options.LogLevel)
            .WriteTo.Sink(new QueuedSink(files.CreateLogger()))
            .WriteTo.Sink(new QueuedSink(AddOutput(Unfiltered(), options.LogOutput).CreateLogger()))
            .CreateLogger());
    }

    /// <summary>For a process without a data directory. All goes to standard error, unless standard output is chosen.</summary>
    public static ProcessLog OpenWithoutFiles(LogLevel level, LogOutput output) =>
        new(AddOutput(Configure(level), output == LogOutput.Stdout ? output : LogOutput.Stderr).CreateLogger());

    public void Dispose()
    {
        Factory.Dispose();
        _logger.Dispose();
    }

    private static LoggerConfiguration Unfiltered() => new LoggerConfiguration().MinimumLevel.Verbose();

    private static LoggerConfiguration Configure(LogLevel level) =>
        new LoggerConfiguration()
            .MinimumLevel.Is(LevelConvert.ToSerilogLevel(level))
            .MinimumLevel.Override("Microsoft", LogEventLevel.Warning)
            .MinimumLevel.Override("Grpc.AspNetCore", LogEventLevel.Warning)

            // The host would log a stack trace for a failed start, which the command line reports in one line.
            .MinimumLevel.Override("Microsoft.Extensions.Hosting.Internal.Host", LogEventLevel.Fatal)
            .Enrich.FromLogContext()
            .Enrich.With<PlainProperties>();

    // Scripts read the standard output of up, so the log goes there only on request.
    private static LoggerConfiguration AddOutput(LoggerConfiguration configuration, LogOutput output)
    {
        if (output is LogOutput.Auto or LogOutput.Stderr && JournalFormatter.IsConnected)
            return configuration.WriteTo.Console(new JournalFormatter(), standardErrorFromLevel: LogEventLevel.Verbose);

        return configuration.WriteTo.Console(
            output is LogOutput.Auto or LogOutput.File ? LogEventLevel.Warning : LogEventLevel.Verbose, Form, CultureInfo.InvariantCulture,
            standardErrorFromLevel: output == LogOutput.Stdout ? null : LogEventLevel.Verbose);
    }
}
